using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using MiniKube.Machinery.Client.WorkQueues;
using MiniKube.Machinery.Client.WorkQueues.Orders;
using MiniKube.Machinery.Limits;

namespace MiniKube.Client.Tests.WorkQueues;

public sealed class WorkQueueTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    [Fact]
    public async Task Removed_keys_can_be_added_again_and_the_others_keep_their_order()
    {
        var queue = ByFirstLetter();
        foreach (var key in (string[])["a1", "a2", "b1", "c2", "a3"]) queue.Add(key);

        queue.RemoveWhere(key => key[1] == '2');
        queue.Add("c2");

        Assert.Equal(4, queue.Count);
        foreach (var key in (string[])["a1", "b1", "c2", "a3"]) Assert.Equal(key, await queue.GetAsync(default));
    }

    [Fact]
    public async Task A_key_waits_once_and_returns_after_done_when_added_in_work()
    {
        var queue = new WorkQueue<string>(new FakeTimeProvider());
        queue.Add("a");
        queue.Add("a");
        queue.Add("b");
        Assert.Equal(2, queue.Count);
        Assert.Equal("a", await queue.GetAsync(None));
        queue.Add("a");
        Assert.Equal("b", await queue.GetAsync(None));
        Assert.Equal(0, queue.Count);
        queue.Done("a");
        Assert.Equal("a", await queue.GetAsync(None));
    }

    [Fact]
    public async Task A_key_that_exceeds_its_rate_waits_without_delaying_others_and_regains_its_burst()
    {
        var time = new FakeTimeProvider();
        var rate = new KeyedRate<string>(null, burst: 3, TimeSpan.FromSeconds(1), time);
        var queue = new WorkQueue<string>(new RateLimitedOrder<string>(new ArrivalOrder<string>(), rate, time), time);
        queue.Add("a");
        Assert.Equal(3, await LoopAsync());
        queue.Add("a");
        queue.CancelDelay("a");
        queue.Add("b");
        Assert.Equal("b", await queue.GetAsync(None));
        time.Advance(TimeSpan.FromSeconds(1.5));
        Assert.Equal(1, await LoopAsync());
        time.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal(1 + 3, await LoopAsync());

        async Task<int> LoopAsync()
        {
            var runs = 0;
            for (; queue.Count > 0 && runs < 10; runs++)
            {
                queue.Add(await queue.GetAsync(None));
                queue.Done("a");
            }
            return runs;
        }
    }

    [Fact]
    public async Task Groups_take_turns_and_keep_their_own_order()
    {
        var queue = ByFirstLetter();
        foreach (var key in "a1 a2 a3 b1 c1 b2".Split(' ')) queue.Add(key);
        var taken = new List<string>();
        while (queue.Count > 0) taken.Add(await queue.GetAsync(None));
        Assert.Equal("a1 b1 c1 a2 b2 a3", string.Join(' ', taken));
    }

    [Fact]
    public async Task Beyond_the_shared_workers_a_group_has_one()
    {
        var queue = ByFirstLetter();
        queue.Workers = 2;
        foreach (var key in "a1 a2 a3".Split(' ')) queue.Add(key);
        Assert.Equal(("a1", "a2"), (await queue.GetAsync(None), await queue.GetAsync(None)));
        var next = queue.GetAsync(None).AsTask();
        queue.Add("b1");
        Assert.Equal("b1", await next);
        next = queue.GetAsync(None).AsTask();
        queue.Done("a1");
        queue.Done("b1");
        Assert.Equal("a3", await next);
    }

    [Theory]
    [InlineData(ReconcileLoop.OnePerGroup, 5, 256)]
    [InlineData(1, 1, 1)]
    [InlineData(2, 7, 256)]
    public async Task Workers_are_added_in_steps_while_work_hangs(int workers, int atOnce, int most)
    {
        var time = new FakeTimeProvider();
        var queue = new WorkQueue<int>(new KeysInTurns<int>(key => $"{key}", time), time) { Workers = workers };
        for (var i = 0; i < 300; i++) queue.Add(i);
        Assert.Equal(atOnce, await TakeAllAsync());

        for (var step = 0; step < 100; step++)
        {
            time.Advance(TimeSpan.FromSeconds(1));
            await TakeAllAsync();
        }

        Assert.Equal(most, await TakeAllAsync());

        async Task<int> TakeAllAsync()
        {
            using var stop = new CancellationTokenSource();
            Task next = Task.CompletedTask;
            while (next.IsCompleted) next = queue.GetAsync(stop.Token).AsTask();
            await stop.CancelAsync();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => next);
            return 300 - queue.Count;
        }
    }

    [Fact]
    public void A_delay_may_be_longer_than_any_timer()
    {
        var time = new FakeTimeProvider();
        foreach (var queue in (WorkQueue<string>[])[new(time), new(TimeProvider.System)])
        {
            queue.AddAfter("later", TimeSpan.FromDays(300));
            queue.AddAfter("never", TimeSpan.MaxValue);
            time.Advance(TimeSpan.FromDays(299));
            Assert.Equal(0, queue.Count);
        }

        var patient = new WorkQueue<string>(time);
        patient.AddAfter("later", TimeSpan.FromDays(300));
        time.Advance(TimeSpan.FromDays(301));
        Assert.Equal(1, patient.Count);
    }

    [Fact]
    public void Of_two_delays_the_earlier_counts_once()
    {
        var time = new FakeTimeProvider();
        var queue = new WorkQueue<string>(time);
        queue.AddAfter("a", TimeSpan.FromSeconds(10));
        queue.AddAfter("a", TimeSpan.FromSeconds(3));
        queue.AddAfter("a", TimeSpan.FromSeconds(5));
        queue.AddAfter("b", TimeSpan.FromSeconds(4));
        time.Advance(TimeSpan.FromSeconds(2.9));
        Assert.Equal(0, queue.Count);
        time.Advance(TimeSpan.FromSeconds(0.2));
        Assert.Equal(1, queue.Count);
        time.Advance(TimeSpan.FromSeconds(20));
        Assert.Equal(2, queue.Count);
    }

    [Fact]
    public async Task Cancelling_covers_the_delay_of_the_current_worker_but_not_a_later_one()
    {
        var time = new FakeTimeProvider();
        var queue = new WorkQueue<string>(time);
        queue.Add("a");
        await queue.GetAsync(None);
        queue.CancelDelay("a");
        queue.AddAfter("a", TimeSpan.FromSeconds(1));
        queue.Done("a");
        time.Advance(TimeSpan.FromSeconds(2));
        Assert.Equal(0, queue.Count);

        queue.AddAfter("a", TimeSpan.FromSeconds(1));
        time.Advance(TimeSpan.FromSeconds(2));
        Assert.Equal(1, queue.Count);
    }

    [Fact]
    public async Task Cancelling_a_retry_forgets_the_failures()
    {
        var queue = new WorkQueue<string>(new FakeTimeProvider());
        queue.AddRateLimited("waiting");
        queue.CancelDelay("waiting");

        queue.Add("working");
        await queue.GetAsync(None);
        queue.CancelDelay("working");
        queue.AddRateLimited("working");
        queue.Done("working");

        Assert.Equal((0, 0), (queue.Failures("waiting"), queue.Failures("working")));
    }

    [Fact]
    public void Retries_wait_twice_as_long_each_time_until_forgotten()
    {
        var time = new FakeTimeProvider();
        var queue = new WorkQueue<string>(time, new RetryBackoff(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(3)));
        Assert.Equal([1, 2, 3, 3], Enumerable.Range(0, 4).Select(n => RetriedAfter(queue, time)));
        queue.Forget("a");
        Assert.Equal(1, RetriedAfter(queue, time));
    }

    [Fact]
    public async Task A_failed_reconcile_is_tried_again_until_it_succeeds()
    {
        var queue = new WorkQueue<string>(TimeProvider.System);
        using var stop = new CancellationTokenSource();
        var tries = 0;
        var done = new TaskCompletionSource();
        queue.Add("a");
        var loop = ReconcileLoop.RunAsync(
            queue,
            2,
            (_, _) =>
            {
                if (Interlocked.Increment(ref tries) < 3) throw new InvalidOperationException("not yet");
                done.TrySetResult();
                return Task.CompletedTask;
            },
            NullLogger.Instance,
            stop.Token);
        await done.Task.WaitAsync(TimeSpan.FromMinutes(5));
        await stop.CancelAsync();
        await loop;
        Assert.Equal(3, tries);
    }

    [Fact]
    public async Task No_timer_keeps_a_queue_alive_after_its_loop_has_ended()
    {
        var time = new OneTimer();
        var queue = new WorkQueue<string>(time);
        queue.AddAfter("weekly", TimeSpan.FromDays(7));

        await ReconcileLoop.RunAsync(queue, 1, (_, _) => Task.CompletedTask, NullLogger.Instance, new CancellationToken(canceled: true));

        Assert.False(time.IsSet);
        queue.AddAfter("weekly", TimeSpan.FromDays(7));
        Assert.True(time.IsSet);
    }

    [Theory]
    [InlineData(2, "a1 a2", "b1")]
    [InlineData(ReconcileLoop.OnePerGroup, "a1", "a2")]
    public async Task By_default_keys_run_in_the_order_of_arrival_on_a_fixed_number_of_workers(int workers, string first, string then)
    {
        var queue = new WorkQueue<string>(new FakeTimeProvider()) { Workers = workers };
        foreach (var key in "a1 removed a2 b1".Split(' ')) queue.Add(key);
        queue.RemoveWhere(key => key == "removed");
        foreach (var key in first.Split(' ')) Assert.Equal(key, await queue.GetAsync(None));

        var next = queue.GetAsync(None).AsTask();
        Assert.False(next.IsCompleted);
        queue.Done("a1");
        Assert.Equal(then, await next);
    }

    private static WorkQueue<string> ByFirstLetter()
    {
        var time = new FakeTimeProvider();
        return new WorkQueue<string>(new KeysInTurns<string>(key => key[..1], time), time);
    }

    private static int RetriedAfter(WorkQueue<string> queue, FakeTimeProvider time)
    {
        queue.AddRateLimited("a");
        for (var seconds = 1; ; seconds++)
        {
            time.Advance(TimeSpan.FromSeconds(1) + TimeSpan.FromMilliseconds(2));
            if (queue.Count == 0) continue;
            var got = queue.GetAsync(None).AsTask().GetAwaiter().GetResult();
            queue.Done(got);
            return seconds;
        }
    }

    private sealed class OneTimer : TimeProvider
    {
        public bool IsSet { get; private set; }

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) => new Timer(this);

        private sealed class Timer(OneTimer time) : ITimer
        {
            public bool Change(TimeSpan dueTime, TimeSpan period)
            {
                time.IsSet = dueTime != Timeout.InfiniteTimeSpan;
                return true;
            }

            public void Dispose() => time.IsSet = false;

            public ValueTask DisposeAsync() => ValueTask.CompletedTask;
        }
    }
}
