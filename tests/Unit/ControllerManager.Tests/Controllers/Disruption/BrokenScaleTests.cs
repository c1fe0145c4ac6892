using System.Net;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using MiniKube.ControlPlane.ControllerManager.Controllers.Disruption;
using MiniKube.ControlPlane.ControllerManager.Controllers.PodAutoscaling;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Types.Autoscaling;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Policy;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Hosting.Metrics;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests.Controllers.Disruption;

/// <summary>The <c>scale</c> of an aggregated API server can contain anything.</summary>
public sealed class BrokenScaleTests
{
    private const string ValidScale = """{"metadata":{"uid":"owner"},"spec":{"replicas":1}}""";

    private static readonly PodDisruptionBudget Budget = new()
    {
        Metadata = new() { Namespace = "default", Name = "web", Generation = 1 },
        Spec = new() { Selector = new() { MatchLabels = App }, MaxUnavailable = 1 },
    };

    private static readonly HorizontalPodAutoscaler Autoscaler = new()
    {
        Metadata = Budget.Metadata,
        Spec = new() { MaxReplicas = 2, ScaleTargetRef = new() { ApiVersion = "apps/v1", Kind = "StatefulSet", Name = "web" } },
    };

    [Theory]
    [InlineData("{")]
    [InlineData("""{"metadata":{"uid":"owner"},"spec":{"replicas":-1}}""")]
    public async Task A_budget_allows_no_disruption(string scale)
    {
        var status = await StatusAsync(Budget, c => new DisruptionController(c), scale);
        Assert.Equal("SyncFailed", (string?)status["conditions"]![0]!["reason"]);
    }

    [Fact]
    public async Task A_budget_allows_no_disruption_if_the_scale_hangs()
    {
        var time = new FakeTimeProvider();
        var status = await StatusAsync(Budget, c => new DisruptionController(c), time, cancellationToken =>
        {
            time.Advance(TimeSpan.FromSeconds(6));
            cancellationToken.ThrowIfCancellationRequested();
            return ValidScale;
        });
        Assert.Contains("timed out", (string?)status["conditions"]![0]!["message"], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("{")]
    [InlineData("""{"metadata":{"uid":"owner"},"spec":{"replicas":2}}""")]
    public async Task A_scale_that_fails_or_differs_every_other_time_does_not_cause_a_loop(string second)
    {
        var requests = 0;
        await StatusAsync(Budget, c => new DisruptionController(c), new FakeTimeProvider(),
            _ => Interlocked.Increment(ref requests) % 2 == 0 ? second : ValidScale, then: ReconcileOtherBudgetsAsync);
        Assert.InRange(requests, 1, 10);

        // A loop would run about once for each of them.
        static async Task ReconcileOtherBudgetsAsync(InMemoryApi api)
        {
            await using var client = api.Client("test");
            for (var i = 0; i < 50; i++)
            {
                var other = new PodDisruptionBudget { Metadata = Budget.Metadata! with { Name = $"x{i}" }, Spec = new() };
                await client.Resource<PodDisruptionBudget>().CreateAsync(other, default);
                await api.UntilAsync(() => api.All("poddisruptionbudgets").All(b => b["status"] is not null), "the status");
            }
        }
    }

    [Fact]
    public async Task An_unexpected_failure_is_logged_with_its_exception()
    {
        using var logs = new Exceptions();
        await StatusAsync(Budget, c => new DisruptionController(c), scale: null, logs);
        Assert.IsType<NotSupportedException>(logs.Last);
    }

    [Fact]
    public void The_message_of_a_budget_fits_into_its_condition() =>
        Assert.InRange(DisruptionPlan.Failed(Budget, new string('x', 100_000), Now).Conditions![0].Message.Length, 1, 10_000);

    [Fact]
    public void A_failure_keeps_the_counts_and_the_observed_generation()
    {
        var known = new PodDisruptionBudgetStatus { CurrentHealthy = 3, DesiredHealthy = 2, ExpectedPods = 3, DisruptionsAllowed = 1 };
        var first = DisruptionPlan.Failed(Budget with { Status = known }, "first", Now);

        var second = DisruptionPlan.Failed(Budget with { Status = first }, "second", Now);

        Assert.Equal(known with { DisruptionsAllowed = 0 }, second with { Conditions = null });
        Assert.Equal("second", Assert.Single(second.Conditions!).Message);
    }

    [Fact]
    public void The_message_of_an_autoscaler_fits_into_its_condition()
    {
        var reason = new Reason("FailedGetScale", new string('x', 100_000));
        var status = new HorizontalPodAutoscalerStatus().With(AutoscalerStatus.AbleToScale, false, reason, Now);
        Assert.InRange(status.Conditions![0].Message!.Length, 1, 10_000);
    }

    [Theory]
    [InlineData("{", "FailedGetScale")]
    [InlineData("""{"spec":{"replicas":-1}}""", "FailedGetScale")]
    [InlineData("""{"spec":{"replicas":1},"status":{"selector":"a in ("}}""", "InvalidSelector")]
    public async Task An_autoscaler_reports_the_problem(string scale, string reason)
    {
        var status = await StatusAsync(Autoscaler, c => new PodAutoscalerController(c, new()), scale);
        Assert.Contains(status["conditions"]!.AsArray(), c => (string?)c!["reason"] == reason);
    }

    [Fact]
    public async Task An_autoscaler_reports_a_response_that_breaks_off()
    {
        var status = await StatusAsync(Autoscaler, c => new PodAutoscalerController(c, new()), new FakeTimeProvider(),
            _ => throw new HttpRequestException(HttpRequestError.ResponseEnded));
        Assert.Contains(status["conditions"]!.AsArray(), c => (string?)c!["reason"] == "FailedGetScale");
    }

    [Theory]
    [InlineData(5)] // above the maximum, so the next step is to scale
    [InlineData(1)] // the next step is to read a metric
    public async Task An_autoscaler_that_is_deleted_while_it_waits_for_the_scale_sends_no_more_requests(int replicas)
    {
        var (api, time, logs) = (new InMemoryApi(), new FakeTimeProvider(), NullLoggerFactory.Instance);
        await using var client = api.Client("test");
        var autoscalers = client.Resource<HorizontalPodAutoscaler>();
        var deleted = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var requests = 0;
        using var server = new Scales(api, async cancellationToken =>
        {
            if (Interlocked.Increment(ref requests) > 1) return "{";
            await autoscalers.DeleteAsync("default", "web", null, cancellationToken);
            await autoscalers.CreateAsync(Autoscaler with { Metadata = Budget.Metadata! with { Name = "next" } }, cancellationToken);
            await deleted.Task.WaitAsync(cancellationToken);
            return $$"""{"spec":{"replicas":{{replicas}} },"status":{"replicas":1,"selector":"a=b"} }""";
        });
        await using var context = new ControllerContext(new(client, logs, time), name => InMemoryApi.Client(name, server),
            new MetricRegistry(), time, logs);
        context.Watch<HorizontalPodAutoscaler>().AddHandler(deleted: _ => deleted.SetResult()); // the controller's own cache
        var metric = new MetricSpec { Type = "External", External = new() { Metric = new() { Name = "jobs" }, Target = new() } };
        await autoscalers.CreateAsync(Autoscaler with { Spec = Autoscaler.Spec! with { Metrics = [metric] } }, default);

        using var stop = new CancellationTokenSource();
        var running = context.RunAsync([new ControllerEntry("test", c => new PodAutoscalerController(c, new()))], stop.Token);
        await api.UntilAsync(() => api.All("horizontalpodautoscalers").Any(a => a["status"]?["conditions"] is not null), "the next one");
        await stop.CancelAsync();
        await running;

        Assert.Equal(2, requests); // the scale of each autoscaler
    }

    [Theory]
    [InlineData(2, 0, "False", 0, "True")]
    [InlineData(0, 30, "True", 3, "False")]
    [InlineData(0, 30, "False", 0, "False")]
    public async Task An_autoscaler_goes_to_zero_and_leaves_only_its_own_zero(int replicas, int jobs, string before, int desired,
        string after)
    {
        var target = new MetricTarget { Type = "AverageValue", AverageValue = Quantity.Parse("10") };
        var autoscaler = Autoscaler with
        {
            Spec = Autoscaler.Spec! with
            {
                MinReplicas = 0,
                MaxReplicas = 5,
                Behavior = new() { ScaleDown = new() { StabilizationWindowSeconds = 0 } },
                Metrics = [new() { Type = "External", External = new() { Metric = new() { Name = "jobs" }, Target = target } }],
            },
            Status = new() { Conditions = [new() { Type = "ScaledToZero", Status = before }] },
        };
        var scaleAndMetric = $$"""
            {"spec":{"replicas":{{replicas}} },"status":{"replicas":{{replicas}},"selector":"a=b"},
             "items":[{"value":"{{jobs}}","timestamp":"2030-01-01T00:00:00Z"}]}
            """;

        var status = await StatusAsync(autoscaler, c => new PodAutoscalerController(c, new()), new FakeTimeProvider(), _ => scaleAndMetric,
            then: api => api.UntilAsync(
                () => api.All("horizontalpodautoscalers")[0]["status"]!["conditions"]!.AsArray().Count > 1, "a round"));

        Assert.Equal((desired, after), ((int?)status["desiredReplicas"] ?? 0, (string?)status["conditions"]![0]!["status"]));
    }

    /// <param name="scale">Null causes an exception that no client expects.</param>
    private static Task<JsonNode> StatusAsync<T>(T o, Func<ControllerContext, IController> create, string? scale,
        ILoggerFactory? logs = null)
        where T : class, IKubeObject =>
        StatusAsync(o, create, new FakeTimeProvider(), _ => scale ?? throw new NotSupportedException(), logs);

    /// <summary>The first status that the controller writes for the object.</summary>
    private static async Task<JsonNode> StatusAsync<T>(T o, Func<ControllerContext, IController> create, TimeProvider time,
        Func<CancellationToken, string> scale, ILoggerFactory? logs = null, Func<InMemoryApi, Task>? then = null)
        where T : class, IKubeObject
    {
        var api = new InMemoryApi();
        logs ??= NullLoggerFactory.Instance;
        using var server = new Scales(api, cancellationToken => Task.FromResult(scale(cancellationToken)));
        await using var client = api.Client("test");
        await using var context = new ControllerContext(new InformerFactory(client, logs, time), name => InMemoryApi.Client(name, server),
            new MetricRegistry(), time, logs);
        var pod = WholePod("p");
        var owner = new OwnerReference { ApiVersion = "apps/v1", Kind = "StatefulSet", Name = "web", Uid = "owner", Controller = true };
        await client.Resource<Pod>().CreateAsync(pod with { Metadata = pod.Metadata! with { OwnerReferences = [owner] } }, default);
        await client.Resource<T>().CreateAsync(o, default);
        using var stop = new CancellationTokenSource();
        var running = context.RunAsync([new ControllerEntry("test", create)], stop.Token);
        await api.UntilAsync(() => Status()?["conditions"] is not null, "the status");
        if (then is not null) await then(api);
        await stop.CancelAsync();
        await running;
        return Status()!;

        JsonNode? Status() => api.All(client.Resource<T>().Type.Plural)[0]["status"];
    }

    private sealed class Exceptions : ILoggerFactory, ILogger
    {
        public Exception? Last { get; private set; }

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception,
            Func<TState, Exception?, string> formatter)
        {
            if (eventId.Name == "BudgetFailed") Last = exception;
        }

        public bool IsEnabled(LogLevel logLevel) => logLevel == LogLevel.Error;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public ILogger CreateLogger(string categoryName) => this;

        public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

        public void Dispose()
        {
        }
    }

    private sealed class Scales(InMemoryApi api, Func<CancellationToken, Task<string>> scale) : DelegatingHandler(api)
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            request.RequestUri!.AbsolutePath is var path
            && (path.EndsWith("/scale", StringComparison.Ordinal) || path.Contains("external.metrics", StringComparison.Ordinal))
                ? new HttpResponseMessage(HttpStatusCode.OK) { Content = new StringContent(await scale(cancellationToken)) }
                : await base.SendAsync(request, cancellationToken);
    }
}
