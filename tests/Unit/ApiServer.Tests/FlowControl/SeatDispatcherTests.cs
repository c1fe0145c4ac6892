using Microsoft.Extensions.Time.Testing;
using MiniKube.ControlPlane.ApiServer.FlowControl;
using MiniKube.Machinery.Api;

namespace MiniKube.ApiServer.Tests.FlowControl;

/// <summary>Two levels of twenty seats: <c>low</c> lends everything, <c>high</c> keeps half of its own.</summary>
public sealed class SeatDispatcherTests
{
    private static readonly LevelLimits Low = new()
    {
        Name = "low",
        Nominal = 20,
        Min = 0,
        Max = int.MaxValue,
        Queues = 64,
        HandSize = 4,
        QueueLength = 50,
    };

    private static readonly LevelLimits High = Low with { Name = "high", Min = 10 };

    private readonly FakeTimeProvider _time = new();
    private readonly SeatDispatcher _dispatcher;
    private readonly PriorityLevel _low;
    private readonly PriorityLevel _high;

    public SeatDispatcherTests()
    {
        _dispatcher = new SeatDispatcher(_time) { UserShare = ApiLimits.UserShare };
        IReadOnlyList<PriorityLevel> levels = _dispatcher.Configure([Low, High]);
        (_low, _high) = (levels[0], levels[1]);
    }

    [Fact]
    public void One_user_gets_a_quarter_of_all_seats()
    {
        Assert.Equal(10, Started(Enter(_low, "mallory", 30)));
        Assert.Equal(10, Started(Enter(_low, "ann", 30)));
    }

    [Fact]
    public async Task A_parked_request_counts_only_towards_its_user()
    {
        Seat[] parked = await Task.WhenAll(Enter(_low, "mallory", 10));
        Task<Seat> next = Enter(_low, "mallory", 1)[0];
        foreach (Seat seat in parked)
            seat.Park();
        Assert.Equal((0, 1), (_low.Used, _low.Waiting));

        parked[0].Dispose();
        parked[0].Park();

        Assert.Equal((1, 0), (_low.Used, _low.Waiting));
        (await next).Dispose();
    }

    [Fact]
    public async Task A_resumed_request_counts_towards_its_level_until_it_ends()
    {
        Seat seat = await Enter(_low, "ann", 1)[0];
        seat.Park();

        seat.Resume();
        seat.Resume();
        Assert.Equal((1, 1), (_low.Used, _low.SeatsOf("ann")));

        seat.Dispose();
        seat.Resume();
        Assert.Equal((0, 0), (_low.Used, _low.SeatsOf("ann")));
    }

    [Fact]
    public async Task A_parked_request_queues_for_its_seats_but_not_behind_the_limit_of_its_user()
    {
        _dispatcher.Configure([Low with { Max = 5, Queues = 1, HandSize = 1 }]);
        Seat[] parked = await Task.WhenAll(Enter(_low, "mallory", 5));
        foreach (Seat seat in parked)
            seat.Park();
        Seat[] others = await Task.WhenAll(Enter(_low, "ann", 5));
        Enter(_low, "mallory", 50);

        Task[] again = [.. parked.Select(seat => seat.ReenterAsync(default).AsTask())];
        Assert.Equal((5, 55), (_low.Used, _low.Waiting));
        others[0].Dispose();
        await again[0];
        Assert.Equal((5, 54, 5), (_low.Used, _low.Waiting, _low.SeatsOf("mallory")));

        parked[1].Dispose();
        await again[1];
        _time.Advance(SeatDispatcher.QueueTimeout);
        foreach (Task refused in again[2..])
            await Assert.ThrowsAsync<SeatRefusedException>(() => refused);
        foreach (Seat seat in parked[2..])
            seat.Dispose();
        Assert.Equal((5, 1), (_low.Used, _low.SeatsOf("mallory")));
    }

    [Fact]
    public void A_component_that_floods_one_level_can_still_renew_its_lease_in_another()
    {
        Enter(_low, "manager", 30);
        Assert.Equal(1, Started(Enter(_high, "manager", 1)));
    }

    [Fact]
    public void A_user_at_the_limit_does_not_hold_up_others_in_the_same_queue()
    {
        _dispatcher.Configure([Low with { Queues = 1, HandSize = 1 }]);
        Assert.Equal(5, Started(Enter(_low, "mallory", 30)));
        Assert.Equal(5, Started(Enter(_low, "ann", 5)));
    }

    [Fact]
    public async Task A_request_for_several_seats_is_not_overtaken()
    {
        _dispatcher.Configure([Low]);
        List<Task<Seat>> busy = [.. Enumerable.Range(0, 4).SelectMany(i => Enter(_low, $"user-{i}", 5))];
        Task<Seat> wide = _dispatcher.EnterAsync(_low, FlowOf("wide"), "wide", 3, default).AsTask();
        for (int i = 0; i < 3; i++)
        {
            Assert.Equal(20 - i, _low.Used);
            _time.Advance(TimeSpan.FromMilliseconds(1));
            (await busy[i]).Dispose();
            Enter(_low, "small", 1);
        }
        (await wide).Dispose();
        Assert.Equal(20, _low.Used);
    }

    [Fact]
    public void Users_together_never_get_what_another_level_keeps()
    {
        Assert.Equal(30, Enumerable.Range(0, 10).Sum(i => Started(Enter(_low, $"user-{i}", 10))));
        Assert.Equal(10, Started(Enter(_high, "kubelet", 12)));
    }

    [Fact]
    public async Task Seats_that_are_free_again_go_to_the_level_that_lent_them()
    {
        List<Task<Seat>> borrowers = [.. Enumerable.Range(0, 4).SelectMany(i => Enter(_low, $"user-{i}", 10))];
        List<Task<Seat>> owners = [.. Enumerable.Range(0, 4).SelectMany(i => Enter(_high, $"node-{i}", 5))];
        Assert.Equal((30, 10), (Started(borrowers), Started(owners)));
        foreach (Task<Seat> served in borrowers.Where(b => b.IsCompleted).Take(10).ToList())
            (await served).Dispose();
        Assert.Equal((20, 20), (_low.Used, _high.Used));
    }

    [Fact]
    public async Task A_flow_of_many_requests_delays_itself_and_not_a_flow_of_few()
    {
        _dispatcher.Configure([Low with { Nominal = 1, Max = 1 }]);
        using Seat busy = await Enter(_low, "x", 1)[0];
        List<Task<Seat>> many = [.. Enumerable.Range(0, 40).SelectMany(_ => Enter(_low, "many", 1))];
        Task<Seat> one = Enter(_low, "few", 1)[0];
        busy.Dispose();
        int before = 0;
        while (true)
        {
            Task<Seat> served = await Task.WhenAny(many.Append(one));
            if (served == one)
                break;
            many.Remove(served);
            _time.Advance(TimeSpan.FromMilliseconds(100));
            (await served).Dispose();
            before++;
        }
        Assert.InRange(before, 0, 5);
    }

    [Fact]
    public async Task A_request_waits_for_a_limited_time_in_a_queue_of_limited_length()
    {
        _dispatcher.Configure([Low with { Nominal = 1, Max = 1, Queues = 1, HandSize = 1, QueueLength = 2 }]);
        List<Task<Seat>> entered = Enter(_low, "x", 4);
        Assert.Equal("queue-full", (await Assert.ThrowsAsync<SeatRefusedException>(() => entered[3])).Reason);
        _time.Advance(SeatDispatcher.QueueTimeout);
        Assert.Equal("time-out", (await Assert.ThrowsAsync<SeatRefusedException>(() => entered[2])).Reason);
        await Assert.ThrowsAsync<SeatRefusedException>(() => entered[1]);
        (await entered[0]).Dispose();
        Assert.Equal((0, 0), (_low.Used, _low.Waiting));
        (await Enter(_low, "x", 1)[0]).Dispose();
    }

    [Fact]
    public async Task A_level_without_queues_refuses_at_once()
    {
        _dispatcher.Configure([Low with { Nominal = 1, Max = 1, Queues = 0 }]);
        List<Task<Seat>> entered = Enter(_low, "x", 2);
        Assert.Equal("concurrency-limit", (await Assert.ThrowsAsync<SeatRefusedException>(() => entered[1])).Reason);
    }

    [Fact]
    public async Task A_client_that_disconnects_leaves_its_queue()
    {
        _dispatcher.Configure([Low with { Nominal = 1, Max = 1 }]);
        using Seat first = await Enter(_low, "x", 1)[0];
        using var gone = new CancellationTokenSource();
        Task<Seat> waiting = _dispatcher.EnterAsync(_low, 1, "y", 1, gone.Token).AsTask();
        await gone.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
        Assert.Equal((1, 0), (_low.Used, _low.Waiting));
    }

    [Fact]
    public async Task A_level_that_is_removed_serves_the_requests_that_it_has()
    {
        List<Task<Seat>> entered = Enter(_low, "x", 12);
        _dispatcher.Configure([High]);
        foreach (Task<Seat> request in entered)
            (await request).Dispose();
        Assert.Equal((0, 0), (_low.Used, _low.Waiting));
    }

    [Fact]
    public async Task A_level_that_was_removed_can_be_created_again()
    {
        using Seat old = await Enter(_low, "x", 1)[0];
        _dispatcher.Configure([High]);
        _dispatcher.Configure([High, Low with { Nominal = 1, Max = 1 }]);
        old.Dispose();
        Seat first = await Enter(_low, "x", 1)[0];
        Task<Seat> second = Enter(_low, "y", 1)[0];
        Assert.Equal((1, 1), (_low.Used, _low.Waiting));
        first.Dispose();
        Assert.Equal((1, 0), (_low.Used, _low.Waiting));
        (await second).Dispose();
    }

    [Fact]
    public void A_hand_has_different_queues_and_every_queue_is_dealt()
    {
        var dealt = new HashSet<int>();
        Span<int> hand = stackalloc int[4];
        for (ulong hash = 0; hash < 5000; hash++)
        {
            FlowHand.Deal(hash * 0x9E3779B97F4A7C15, 16, hand);
            Assert.Equal(4, new HashSet<int>(hand.ToArray()).Count);
            foreach (int queue in hand)
                dealt.Add(queue);
        }
        Assert.Equal(Enumerable.Range(0, 16), dealt.Order());
    }

    private static int Started(IEnumerable<Task<Seat>> requests) => requests.Count(r => r.IsCompletedSuccessfully);

    private List<Task<Seat>> Enter(PriorityLevel level, string user, int count) =>
        [.. Enumerable.Range(0, count).Select(_ => _dispatcher.EnterAsync(level, FlowOf(user), user, 1, default).AsTask())];

    private static ulong FlowOf(string user) => user.Aggregate(17UL, (hash, c) => (hash ^ c) * 0x9E3779B97F4A7C15);
}
