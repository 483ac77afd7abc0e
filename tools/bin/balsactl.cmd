@echo off
rem See balsactl --help.
setlocal DisableDelayedExpansion
set BALSA_COMMAND_LINE=%*
if exist "%~dp0launch.cmd" call "%~dp0launch.cmd" dev.balsa.tools.balsactl.BalsaCtl ..\..\tools\target
if not exist "%~dp0launch.cmd" call "%~dp0..\..\server\bin\launch.cmd" dev.balsa.tools.balsactl.BalsaCtl ..\..\tools\target
exit /b %ERRORLEVEL%
