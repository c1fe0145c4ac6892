using System.Diagnostics;

namespace MiniKube.Kubelet.Tests;

public sealed class OpenFilesTests
{
    private const string Python = "python3";

    [Theory]
    [InlineData("pass", false, 0)]
    [InlineData("socket.send_fds(a, [b'x'], [file.fileno()])", true, 0)]
    [InlineData("assert ctypes.CDLL(None).unshare(CLONE_FILES) == 0", false, 1)]
    public async Task A_closed_file_is_noticed_if_a_socket_or_another_thread_holds_it(string hold, bool isHidden, int measured)
    {
        var script = $"""
            import concurrent.futures, ctypes, socket, sys, tempfile
            CLONE_FILES = 0x400
            file, (a, b), thread = tempfile.TemporaryFile(), socket.socketpair(), concurrent.futures.ThreadPoolExecutor(1)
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
        Assert.Equal(isHidden, OpenFiles.HasHidden([$"{pod.Id}"]));
        Assert.Equal(measured, DiskUsage.OfDeletedFiles([$"{pod.Id}"], Path.GetTempPath()).Files);
    }
}
