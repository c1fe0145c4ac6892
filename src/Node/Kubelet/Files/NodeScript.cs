using System.ComponentModel;
using System.Diagnostics;
using MiniKube.Machinery.Hosting;

namespace MiniKube.Node.Kubelet.Files;

/// <summary>Runs shell scripts on the node. They cannot be cancelled, so that none is still running during the cleanup.</summary>
internal static class NodeScript
{
    /// <exception cref="IOException">A command failed.</exception>
    public static async Task RunAsync(string file, params string[] arguments)
    {
        var script = typeof(NodeScript).Assembly.ReadText(file);
        try
        {
            var start = new ProcessStartInfo("sh", ["-ec", script, "sh", .. arguments]);
            var result = await Programs.RunAsync(start, input: null, CancellationToken.None);
            var error = result.Error.Trim();
            if (result.ExitCode != 0) throw new IOException(error.Length > 0 ? error : $"exit code {result.ExitCode}");
        }
        catch (Win32Exception e)
        {
            throw new IOException(e.Message, e);
        }
    }
}
