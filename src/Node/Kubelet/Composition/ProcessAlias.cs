using System.ComponentModel;
using System.Diagnostics;

namespace MiniKube.Node.Kubelet.Composition;

/// <summary>An idle child process called <c>kubelet</c>. Longhorn looks for that name to learn the kubelet's root folder, and Istio to
/// learn its user. Both get the right answer: without <c>--root-dir</c>, the folder is the standard one. Renaming the kubelet itself would
/// break <c>pgrep mk-kubelet</c>.</summary>
internal sealed partial class ProcessAlias(Process process) : IDisposable
{
    public int Id => process.Id;

    /// <summary>The child is a shell that waits for its input, so it ends with this process, however that ends.</summary>
    public static ProcessAlias? TryStart(ILogger log)
    {
        DirectoryInfo? folder = null;
        try
        {
            folder = Directory.CreateTempSubdirectory("mk-alias-");
            var link = File.CreateSymbolicLink(Path.Combine(folder.FullName, "kubelet"), "/bin/sh");
            return new(Programs.Start(new ProcessStartInfo(link.FullName, ["-c", "read -r _ # another name for the parent process"])
            {
                RedirectStandardInput = true,
                WorkingDirectory = "/",
            }));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or Win32Exception)
        {
            NotStarted(log, e.Message);
            return null;
        }
        finally
        {
            folder?.Delete(recursive: true);
        }
    }

    public void Dispose()
    {
        process.StandardInput.Close();
        process.Dispose();
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "programs that look for a process called kubelet will not find one: {Problem}")]
    private static partial void NotStarted(ILogger log, string problem);
}
