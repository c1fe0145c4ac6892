using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Machinery.Hosting.Streams;

namespace MiniKube.Hosting.Tests;

/// <summary>Each test yields first. A turn belongs to a thread, and the test before it may have ended inside one.</summary>
public sealed class InputTurnsTests
{
    private readonly KeyedLocks _locks = new();

    [Fact]
    public async Task Input_waits_only_for_its_own_tenant()
    {
        await Task.Yield();
        Task<int> waiting;
        using (await _locks.EnterAsync("busy", default))
        {
            waiting = ReadAsync("busy", default);
            Assert.Equal(100, await ReadAsync("other", default));
            Assert.False(waiting.IsCompleted);
        }
        Assert.Equal(100, await waiting);
    }

    [Theory]
    [InlineData(0, false, true)]
    [InlineData(31, false, false)]
    [InlineData(31, true, true)]
    [InlineData(100, true, false)]
    public async Task Only_the_end_of_a_connection_and_short_input_of_a_pooled_one_need_no_turn(int length, bool isPooled, bool isFree)
    {
        await Task.Yield();
        Task<int> read;
        using (await _locks.EnterAsync("busy", default))
        {
            read = ReadAsync("busy", default, length, isPooled);
            Assert.Equal(isFree, read.IsCompleted);
        }
        Assert.Equal(length, await read);
    }

    [Fact]
    public async Task The_wait_for_a_turn_can_be_canceled()
    {
        await Task.Yield();
        using var busy = await _locks.EnterAsync("busy", default);
        using var abandoned = new CancellationTokenSource();
        var waiting = ReadAsync("busy", abandoned.Token);

        await abandoned.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting.WaitAsync(TimeSpan.FromMinutes(1)));
    }

    private async Task<int> ReadAsync(string tenant, CancellationToken cancellationToken, int length = 100, bool isPooled = false)
    {
        await using var connection = new InputTurns(_locks).Limit(new MemoryStream(new byte[length]), tenant, isPooled);
        return await connection.ReadAsync(new byte[1000], cancellationToken);
    }
}
