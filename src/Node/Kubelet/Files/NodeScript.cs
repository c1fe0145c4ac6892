using System.ComponentModel;
using System.Diagnostics;

namespace MiniKube.Node.Kubelet.Files;

/// <summary>Runs shell scripts on the node. They cannot be cancelled, so that none is still running during the cleanup.</summary>
internal static class NodeScript
{
    private const int CommandNotFound = 127;

    /// <exception cref="IOException">A command failed.</exception>
    /// <exception cref="NotSupportedException">The exit code is 127: the node lacks something that the script needs.</exception>
    public static async Task RunAsync(string script, params string[] arguments)
    {
        try
        {
            var start = new ProcessStartInfo("sh", ["-ec", script, "sh", .. arguments]) { RedirectStandardError = true };
            using var process = Process.Start(start)!;
            var error = (await process.StandardError.ReadToEndAsync()).Trim();
            await process.WaitForExitAsync();
            if (process.ExitCode == CommandNotFound) throw new NotSupportedException(error);
            if (process.ExitCode != 0) throw new IOException(error);
        }
        catch (Win32Exception e)
        {
            throw new IOException(e.Message, e);
        }
    }
}
