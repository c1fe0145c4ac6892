using MiniKube.ControlPlane.ApiServer.Aggregation;

namespace MiniKube.ApiServer.Tests.Aggregation;

public sealed class RecordsInTurnsTests
{
    private static readonly byte[] TwoRecords = [23, 3, 3, 0, 2, 1, 2, 23, 3, 3, 0, 1, 3];

    [Fact]
    public async Task A_read_ends_with_its_record()
    {
        await using var stream = new RecordsInTurns(new MemoryStream(TwoRecords), "one");
        List<int> lengths = [];
        while (await stream.ReadAsync(new byte[100]) is > 0 and var length) lengths.Add(length);
        Assert.Equal([5, 2, 5, 1], lengths);
    }

    [Fact]
    public async Task A_record_waits_only_while_others_of_its_server_are_handled()
    {
        using var late = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        using var release = new ManualResetEventSlim();
        using var handling = new SemaphoreSlim(0);
        Task[] busy = [.. Enumerable.Range(0, RecordsInTurns.AtOnce).Select(_ => Task.Run(HandleSlowlyAsync))];
        foreach (var _ in busy) await handling.WaitAsync(late.Token);

        Task waiting = ReadRecordAsync("busy");
        await ReadRecordAsync("other");
        using var abandoned = new CancellationTokenSource();
        Task cancelled = ReadRecordAsync("busy", abandoned.Token);
        await abandoned.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
        bool hasWaited = !waiting.IsCompleted;
        release.Set();

        await Task.WhenAll([.. busy, waiting]);
        Assert.True(hasWaited);

        // A record that is ready before its reader has started to wait is handled without a turn.
        async Task HandleSlowlyAsync()
        {
            while (!Environment.StackTrace.Contains("ResumeInTurn", StringComparison.Ordinal)) await ReadRecordAsync("busy", late.Token);
            handling.Release();
            release.Wait(late.Token);
        }
    }

    private static async Task ReadRecordAsync(string host, CancellationToken cancellationToken = default) =>
        await new RecordsInTurns(new MemoryStream(TwoRecords), host).ReadExactlyAsync(new byte[7], cancellationToken);
}
