@echo off
rem Starts the Balsa server; see balsa --help.
setlocal DisableDelayedExpansion
set BALSA_COMMAND_LINE=%*
call "%~dp0launch.cmd" dev.balsa.server.ServerMain ..\target\launch
exit /b %ERRORLEVEL%
