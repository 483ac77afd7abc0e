@echo off
rem See wal-dump --help.
setlocal DisableDelayedExpansion
set BALSA_COMMAND_LINE=%*
set "LAUNCH=%~dp0launch.cmd"
if not exist "%LAUNCH%" set "LAUNCH=%~dp0..\..\server\bin\launch.cmd"
call "%LAUNCH%" dev.balsa.tools.waldump.WalDump ..\..\tools\target
exit /b %ERRORLEVEL%
