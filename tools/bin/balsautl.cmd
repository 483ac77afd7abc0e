@echo off
rem See balsautl --help.
setlocal DisableDelayedExpansion
set BALSA_COMMAND_LINE=%*
set "LAUNCH=%~dp0launch.cmd"
if not exist "%LAUNCH%" set "LAUNCH=%~dp0..\..\server\bin\launch.cmd"
call "%LAUNCH%" dev.balsa.tools.balsautl.BalsaUtl ..\..\tools\target
exit /b %ERRORLEVEL%
