using System.Diagnostics;
using MiniKube.Node.Kubelet.Files;

namespace MiniKube.Kubelet.Tests.Files;

public sealed class OpenFilesTests
{
    private const string Python = "python3";

    [Theory]
    [InlineData("pass", 0)]
    [InlineData("assert ctypes.CDLL(None).unshare(CLONE_FILES) == 0", 1)]
    public async Task A_closed_file_is_noticed_if_another_thread_holds_it(string hold, int measured)
    {
        var script = $"""
            import concurrent.futures, ctypes, sys, tempfile
            CLONE_FILES = 0x400
            file, thread = tempfile.TemporaryFile(), concurrent.futures.ThreadPoolExecutor(1)
            def hold(): {hold}
            thread.submit(hold).result()
            file.close()
            print('ready', flush=True)
            sys.stdin.read()
            """;
        using var pod = Process.Start(
            new ProcessStartInfo(Python, ["-c", script]) { RedirectStandardInput = true, RedirectStandardOutput = true })!;
        await using var input = pod.StandardInput;
        Assert.Equal("ready", await pod.StandardOutput.ReadLineAsync());
        Assert.Equal(measured, DiskUsage.OfDeletedFiles([$"{pod.Id}"], Path.GetTempPath()).Files);
    }
}
