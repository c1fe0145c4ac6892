using System.Diagnostics;
using MiniKube.Benchmarks.Api;

namespace MiniKube.Benchmarks.Testing;

/// <summary>etcd and kube-apiserver, started one after the other and without disk syncs, as envtest starts them.</summary>
internal sealed record EnvtestPeer(string Etcd, string ApiServer, string Folder)
{
    private const int ApiPort = 36443;
    private const string ClientUrl = "http://127.0.0.1:32379";

    /// <summary>The time until the API server is ready, without making certificates; and the memory of both programs then.</summary>
    /// <param name="use">Runs before they are stopped.</param>
    public async Task<(double Seconds, double Megabytes)> MeasureAsync(Func<MeasuredServer, Task>? use = null)
    {
        var folder = Directory.CreateDirectory(Folder).FullName;
        string[] flags =
        [
            $"--data-dir={folder}/etcd", $"--listen-client-urls={ClientUrl}", $"--advertise-client-urls={ClientUrl}",
            "--listen-peer-urls=http://localhost:0", "--unsafe-no-fsync=true",
        ];
        var clock = Stopwatch.StartNew();
        using var etcd = Scratch.Start(new ProcessStartInfo(Etcd, flags) { RedirectStandardError = true });
        try
        {
            etcd.BeginErrorReadLine();
            await WaitForHealthAsync(etcd);
            var seconds = clock.Elapsed.TotalSeconds;
            await using var server = new MeasuredServer(ApiServer, ApiPort, folder, [ClientUrl]);
            seconds += await server.StartAsync();
            etcd.Refresh();
            var megabytes = server.ResidentMegabytes + (etcd.WorkingSet64 / (1024.0 * 1024));
            if (use is not null) await use(server);
            return (seconds, megabytes);
        }
        finally
        {
            etcd.Kill();
            await etcd.WaitForExitAsync();
            Directory.Delete(folder, recursive: true);
        }
    }

    private async Task WaitForHealthAsync(Process etcd)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        for (; !etcd.HasExited; await Task.Delay(20))
        {
            try
            {
                await http.GetStringAsync($"{ClientUrl}/health");
                return;
            }
            catch (HttpRequestException)
            {
                // Not yet.
            }
        }

        throw new IOException($"{Etcd} has ended with {etcd.ExitCode}");
    }
}
