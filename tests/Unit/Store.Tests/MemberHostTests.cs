using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.Store;
using MiniKube.ControlPlane.Store.Composition;
using MiniKube.Store.Tests.Consensus;

namespace MiniKube.Store.Tests;

public sealed class MemberHostTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mk-member-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task A_member_with_data_logs_that_it_ignores_the_initial_cluster()
    {
        Assert.DoesNotContain("Ignoring --initial-cluster", await RunAsync(), StringComparison.Ordinal);
        Assert.Contains("Ignoring --initial-cluster", await RunAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_member_without_fsync_warns_and_keeps_small_files_that_a_normal_member_opens()
    {
        var log = await RunAsync(StoreFlags.Bind(["--unsafe-no-fsync=true"]).Options);

        Assert.Contains("--unsafe-no-fsync is set", log, StringComparison.Ordinal);
        var member = new DirectoryInfo(Path.Combine(_folder.FullName, "member"));
        Assert.Equal(["snap", "wal"], member.EnumerateFileSystemInfos().Select(entry => entry.Name).Order(StringComparer.Ordinal));
        Assert.Equal(4 << 20, member.EnumerateFiles("*", SearchOption.AllDirectories).Sum(file => file.Length));

        log = await RunAsync();
        Assert.Contains("Ignoring --initial-cluster", log, StringComparison.Ordinal);
        Assert.DoesNotContain("--unsafe-no-fsync", log, StringComparison.Ordinal);
    }

    /// <summary>Windows could not delete the folder otherwise.</summary>
    [Fact]
    public async Task A_member_that_cannot_start_closes_its_files()
    {
        using var other = new TcpListener(IPAddress.Loopback, 0);
        other.Start();
        string[] taken = [$"http://{other.LocalEndpoint}"];
        var options = new StoreOptions
        {
            DataDir = _folder.FullName,
            UnsafeNoFsync = true,
            InitialAdvertisePeerUrls = taken,
            ListenPeerUrls = taken,
        };
        using var log = new ListLog();

        await Assert.ThrowsAnyAsync<Exception>(
            () => MemberHost.RunAsync(options, log, TimeProvider.System, afterReplay: null, CancellationToken.None));

        Assert.Contains("Starting member", log.Text, StringComparison.Ordinal);
        Assert.DoesNotContain(new DirectoryInfo("/proc/self/fd").EnumerateFileSystemInfos(),
            open => open.LinkTarget?.StartsWith(_folder.FullName, StringComparison.Ordinal) == true);
    }

    /// <summary>Starts and stops the member, and returns its log.</summary>
    private async Task<string> RunAsync(StoreOptions? flags = null)
    {
        var peer = $"http://127.0.0.1:{Ports.Take()}";
        var options = (flags ?? new StoreOptions()) with
        {
            DataDir = _folder.FullName,
            Name = "a",
            InitialCluster = $"a={peer}",
            InitialAdvertisePeerUrls = [peer],
            ListenPeerUrls = [peer],
            ListenClientUrls = [$"http://127.0.0.1:{Ports.Take()}"],
        };
        using var log = new ListLog();
        using var stop = new CancellationTokenSource();
        var running = MemberHost.RunAsync(options, log, TimeProvider.System, afterReplay: null, stop.Token);
        await TestCluster.EventuallyAsync(() => running.IsCompleted || log.Text.Contains("Serving clients", StringComparison.Ordinal));
        await stop.CancelAsync();
        Assert.True(await Record.ExceptionAsync(() => running) is null or OperationCanceledException, $"{running.Exception}");
        return log.Text;
    }

    private sealed class ListLog : ILoggerFactory, ILogger
    {
        private readonly ConcurrentQueue<string> _lines = new();

        public string Text => string.Join('\n', _lines);

        public ILogger CreateLogger(string categoryName) => this;

        public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            _lines.Enqueue(formatter(state, exception));

        public void Dispose() => _lines.Clear();
    }
}
