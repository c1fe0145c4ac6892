using System.Diagnostics;
using Microsoft.Extensions.Time.Testing;
using MiniKube.Machinery.Hosting.Tracing;
using MiniKube.Machinery.Tracing;

namespace MiniKube.Hosting.Tests.Tracing;

public sealed class TracerTests : IDisposable
{
    private const string Caller = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-";

    private readonly FakeTimeProvider _time = new();
    private readonly List<StepRecord> _kept = [];
    private readonly List<Activity> _exported = [];
    private readonly Tracer _tracer;
    private bool _isFull;

    public TracerTests() => _tracer = new Tracer(_time)
    {
        Export = _exported.Add,
        Keep = step =>
        {
            if (!_isFull) _kept.Add(step);
            return !_isFull;
        },
    };

    public void Dispose() => _tracer.Dispose();

    [Fact]
    public void A_relay_is_recorded_only_when_it_has_an_effect_and_keeps_its_own_time()
    {
        var watch = _tracer.Begin("watch", "", StepKind.Relay)!;
        _time.Advance(TimeSpan.FromSeconds(1));
        watch.Dispose();
        watch.Begin("idle", "", StepKind.Frame).Dispose();
        Assert.Empty(_kept);

        _time.Advance(TimeSpan.FromSeconds(5));
        watch.Begin("start", "").Dispose();

        Assert.Equal(["watch", "start"], _kept.Select(step => step.Name));
        Assert.Equal(TimeSpan.FromSeconds(1), _kept[0].Duration);
        Assert.Equal([_kept[0].Id], _kept[1].Causes);
    }

    [Fact]
    public async Task A_task_that_outlives_a_step_is_not_a_part_of_it()
    {
        var ended = new TaskCompletionSource();
        var step = _tracer.Begin("start", "", StepKind.Action)!;
        var later = ended.Task.ContinueWith(_ => (TraceStep.Current, TraceStep.Inherited), TaskScheduler.Default);
        Assert.Same(step, TraceStep.Current);
        Assert.Null(Activity.Current);

        step.Dispose();
        ended.SetResult();

        Assert.Equal((null, step), await later);
    }

    [Fact]
    public void A_step_that_hangs_is_recorded_once_before_its_end()
    {
        using (_tracer.Begin("pull", "", StepKind.Action))
        {
            for (var i = 0; i < 5; i++, _time.Advance(TimeSpan.FromSeconds(1))) _tracer.ReportUnfinished(TimeSpan.FromSeconds(2));
        }

        Assert.Equal([null, TimeSpan.FromSeconds(5)], _kept.Select(step => step.Duration));
    }

    [Fact]
    public void Steps_without_room_leave_a_gap()
    {
        _isFull = true;
        _tracer.Begin("start", "", StepKind.Action)!.Dispose();
        _isFull = false;

        _tracer.ReportUnfinished(TimeSpan.Zero);
        _tracer.ReportUnfinished(TimeSpan.Zero);

        Assert.Equal(StepKind.Gap, Assert.Single(_kept).Kind);
    }

    [Fact]
    public void Texts_and_details_are_bounded()
    {
        var text = new string('x', 100_000);
        using (var step = _tracer.Begin("start", text, StepKind.Action)!) step.Note(Enumerable.Repeat(text, int.MaxValue)).Fail(text);

        Assert.Equal(64, _kept[0].Details.Count);
        Assert.All([_kept[0].Text, _kept[0].Problem!, _kept[0].Details[0]], kept => Assert.Equal(1025, kept.Length));
    }

    [Theory]
    [InlineData(Caller + "01", 2)]
    [InlineData(Caller + "00", 0)]
    [InlineData("nonsense", 0)]
    public void At_the_rate_zero_only_a_sampled_caller_is_exported(string header, int spans)
    {
        using (var request = _tracer.Begin("create", "", StepKind.Request, _tracer.Sample(header))!) request.Begin("storage", "").Dispose();

        Assert.Equal((2, spans), (_kept.Count, _exported.Count));
        Assert.All(_exported, span => Assert.Equal(Caller[3..35], span.TraceId.ToHexString()));
    }

    [Theory]
    [InlineData("localhost:4317", "http://localhost:4317/")]
    [InlineData("dns:///collector:80", "http://collector/")]
    [InlineData("[::1]:4317", "http://[::1]:4317/")]
    [InlineData("localhost", null)]
    [InlineData("https://localhost:4317", null)]
    [InlineData("unix:///run/otel.sock", null)]
    [InlineData("localhost:99999", null)]
    [InlineData("", null)]
    public void An_endpoint_is_a_host_and_a_port(string text, string? url) =>
        Assert.Equal(url, TraceExport.ParseEndpoint(text)?.ToString());
}
