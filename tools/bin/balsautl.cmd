@echo off
rem See balsautl --help.
setlocal DisableDelayedExpansion
set BALSA_COMMAND_LINE=%*
if exist "%~dp0launch.cmd" call "%~dp0launch.cmd" dev.balsa.tools.balsautl.BalsaUtl ..\..\tools\target
if not exist "%~dp0launch.cmd" call "%~dp0..\..\server\bin\launch.cmd" dev.balsa.tools.balsautl.BalsaUtl ..\..\tools\target
exit /b %ERRORLEVEL%
