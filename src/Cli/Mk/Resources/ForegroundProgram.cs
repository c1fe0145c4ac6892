using System.Diagnostics;
using System.Runtime.InteropServices;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Cli.Mk.Resources;

/// <summary>Runs a program in mk's place: it gets the terminal, the standard streams, and the signals that would end mk.</summary>
internal static class ForegroundProgram
{
    /// <returns>Its exit code, or 128 plus the signal that ended it.</returns>
    public static async Task<int> RunAsync(ProcessStartInfo start)
    {
        using var process = Programs.Start(start);
        using var interrupt = Forward(PosixSignal.SIGINT, process);
        using var quit = Forward(PosixSignal.SIGQUIT, process);
        using var terminate = Forward(PosixSignal.SIGTERM, process);
        using var hangup = Forward(PosixSignal.SIGHUP, process);
        await process.WaitForExitAsync(CancellationToken.None);
        return process.ExitCode;
    }

    private static PosixSignalRegistration Forward(PosixSignal signal, Process process) =>
        PosixSignalRegistration.Create(signal, context =>
        {
            context.Cancel = true;
            process.Signal(signal);
        });
}
