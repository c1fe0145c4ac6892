using System.ComponentModel;
using System.Diagnostics;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Grpc.Core;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Hosting.Files;
using MiniKube.Testing;

namespace MiniKube.Benchmarks;

/// <summary>The temporary folder and the servers of the one benchmark that this process runs. They are removed however it ends.</summary>
internal static class Scratch
{
    private static readonly CancellationTokenSource Interruption = new();
    private static readonly Lock Gate = new();
    private static readonly List<Process> Servers = [];

    /// <summary>Cancelled by Ctrl-C, SIGTERM and SIGHUP, and when the benchmark has ended.</summary>
    public static CancellationToken Interrupted => Interruption.Token;

    /// <param name="measure">Gets the path of a new folder.</param>
    /// <param name="parent">Where that folder is made; by default among the temporary files.</param>
    /// <param name="graceSeconds">How long an interrupted measurement may take to end by itself.</param>
    /// <returns>0, or 1 if the measurement has failed, or 128 plus the number of the signal that has interrupted it.</returns>
    public static async Task<int> RunAsync(Func<string, Task> measure, string? parent = null, int graceSeconds = 2)
    {
        var signalled = new TaskCompletionSource<int>(TaskCreationOptions.RunContinuationsAsynchronously);
        using PosixSignalRegistration hangUp = On(PosixSignal.SIGHUP, 1), interrupt = On(PosixSignal.SIGINT, 2),
            terminate = On(PosixSignal.SIGTERM, 15);
        try
        {
            var folder = parent is null
                ? Directory.CreateTempSubdirectory("mk-bench-")
                : Directory.CreateDirectory(Path.Combine(parent, $"mk-bench-{Guid.NewGuid():N}"));
            var work = Task.Run(() => measure(folder.FullName), CancellationToken.None);
            await Task.WhenAny(work, signalled.Task);
            await Interruption.CancelAsync();
            await KillServersAsync();
            await Task.WhenAny(work, Task.Delay(TimeSpan.FromSeconds(graceSeconds), CancellationToken.None));
            folder.Delete(recursive: true);
            if (signalled.Task.IsCompleted) return await signalled.Task;
            await work;
            return 0;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or Win32Exception or TimeoutException or SocketException
            or RpcException or HttpRequestException or InvalidDataException or ClusterException or TestClusterException)
        {
            await Console.Error.WriteLineAsync($"Error: {e.Message}");
            return 1;
        }

        PosixSignalRegistration On(PosixSignal signal, int number) => PosixSignalRegistration.Create(signal, context =>
        {
            context.Cancel = true;
            signalled.TrySetResult(128 + number);
        });
    }

    /// <summary>Starts a server, which is killed before the folder is removed.</summary>
    /// <exception cref="OperationCanceledException">The benchmark has been interrupted.</exception>
    public static Process Start(ProcessStartInfo start)
    {
        lock (Gate)
        {
            Interrupted.ThrowIfCancellationRequested();
            Servers.Add(Programs.Start(start));
            return Servers[^1];
        }
    }

    private static async Task KillServersAsync()
    {
        Process[] servers;
        lock (Gate) servers = [.. Servers];
        foreach (var server in servers)
        {
            try
            {
                server.Kill();
                while (!server.HasExited) await Task.Delay(10, CancellationToken.None);
            }
            catch (InvalidOperationException)
            {
                // Its owner has ended it and disposed of it.
            }
        }
    }
}
