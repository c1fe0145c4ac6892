using System.IO.Pipelines;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Time.Testing;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.FlowControl;
using MiniKube.ControlPlane.ApiServer.Http.Pipeline;
using MiniKube.ControlPlane.ApiServer.Http.Responses;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Protections.Users;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.ApiServer.Tests.FlowControl;

/// <summary>Which level the defaults assign requests to, and how many seats the levels have.</summary>
// Other tests change the size of the thread pool.
[CollectionDefinition(nameof(FlowConfigurationTests), DisableParallelization = true), Collection(nameof(FlowConfigurationTests))]
public sealed class FlowConfigurationTests
{
    [Theory]
    [InlineData("admin", "system:masters", "get", "", "pods", "default", "exempt")]
    [InlineData("system:node:n1", "system:nodes", "update", "", "nodes/status", "", "system-node-high")]
    [InlineData("system:node:n1", "system:nodes", "update", "coordination.k8s.io", "leases", "kube-node-lease", "system-node-high")]
    [InlineData("system:node:n1", "system:nodes", "get", "", "secrets", "default", "system-nodes")]
    [InlineData("system:kube-proxy", "system:authenticated", "list", "", "services", "", "system-node-proxies")]
    [InlineData("system:kube-scheduler", "system:authenticated", "update", "coordination.k8s.io", "leases", "kube-system",
        "system-leader-election")]
    [InlineData("system:kube-scheduler", "system:authenticated", "create", "", "pods/binding", "default", "kube-scheduler")]
    [InlineData("system:serviceaccount:kube-system:dns", "system:serviceaccounts:kube-system", "list", "", "services", "",
        "kube-system-service-accounts")]
    [InlineData("system:serviceaccount:shop:web", "system:serviceaccounts", "get", "", "pods", "shop", "service-accounts")]
    [InlineData("ann", "system:authenticated", "get", "apps", "deployments", "shop", "global-default")]
    [InlineData("ann", "", "get", "apps", "deployments", "shop", "catch-all")]
    public void Each_request_belongs_to_a_schema(string user, string group, string verb, string apiGroup, string resource, string ns,
        string schema)
    {
        var request = new FlowRequest(Requests.User(user, group), verb, apiGroup, resource, ns, "");
        Assert.Equal(schema, Defaults().First(s => s.Matches(request) || s.Schema.Name == "catch-all").Schema.Name);
    }

    [Fact]
    public void Flows_are_told_apart_by_user_or_namespace()
    {
        CompiledSchema users = Defaults().Single(s => s.Schema.Name == "global-default");
        CompiledSchema namespaces = Defaults().Single(s => s.Schema.Name == "kube-scheduler");
        Assert.NotEqual(users.FlowOf(Of("ann", "a")), users.FlowOf(Of("bob", "a")));
        Assert.Equal(users.FlowOf(Of("ann", "a")), users.FlowOf(Of("ann", "b")));
        Assert.Equal(users.FlowOf(Of("system:serviceaccount:a:x", "a")), users.FlowOf(Of("system:serviceaccount:a:y", "a")));
        Assert.NotEqual(namespaces.FlowOf(Of("ann", "a")), namespaces.FlowOf(Of("ann", "b")));

        static FlowRequest Of(string user, string ns) => new(Requests.User(user), "get", "", "pods", ns, "");
    }

    [Fact]
    public void An_add_on_has_one_flow_for_each_node()
    {
        CompiledSchema schema = Defaults().Single(s => s.Schema.Name == "kube-system-service-accounts");
        Assert.Equal(schema.FlowOf(Of("n1", "a")), schema.FlowOf(Of("n1", "b")));
        Assert.NotEqual(schema.FlowOf(Of("n1", "a")), schema.FlowOf(Of("n2", "a")));

        static FlowRequest Of(string node, string ns)
        {
            UserInfo user = Requests.User("system:serviceaccount:kube-system:dns", "system:serviceaccounts:kube-system");
            var extra = new Dictionary<string, IReadOnlyList<string>> { [UserInfo.NodeOfToken] = [node] };
            return new FlowRequest(user with { Extra = extra }, "list", "", "services", ns, "");
        }
    }

    [Fact]
    public void Levels_get_their_share_and_lend_a_part_of_it()
    {
        var limits = FlowConfiguration.Limits(DefaultLevels.All, 600).ToDictionary(l => l.Name);
        Assert.Equal((98, 73), (limits["node-high"].Nominal, limits["node-high"].Min));
        Assert.Equal((245, 24), (limits["workload-low"].Nominal, limits["workload-low"].Min));
        Assert.Equal(0, limits["exempt"].Nominal);
        Assert.True(limits.Values.Where(l => l.Name is "system" or "node-high" or "leader-election").Sum(l => l.Min) >= 600 / 5);
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(15_000, 1)]
    [InlineData(60_000, 4)]
    [InlineData(1_500_000, 10)]
    public void A_request_for_a_large_object_needs_more_seats(int bytes, int seats) =>
        Assert.Equal(seats, RequestCosts.SeatsOfObject(bytes));

    [Theory]
    [InlineData("application/yaml", "a: &a [1]\nb: *a", true)]
    [InlineData("application/apply-patch+yaml", "verbs: ['*']", false)]
    [InlineData("application/json-patch+json", """[{"op":"copy"}]""", true)]
    [InlineData("application/json-patch+json", """[{"op":"\u0063opy"}]""", true)]
    [InlineData("application/json-patch+json", """[{"op":"add"}]""", false)]
    [InlineData("application/json", """{"copy":"&*"}""", false)]
    public void Aliases_and_copies_may_expand_a_body(string type, string body, bool expands) =>
        Assert.Equal(expands, RequestCosts.MayExpand(type, System.Text.Encoding.UTF8.GetBytes(body)));

    [Fact]
    public async Task A_request_that_waits_for_another_server_frees_its_seats()
    {
        var (time, answer) = (new FakeTimeProvider(), new TaskCompletionSource());
        var seats = new SeatDispatcher(time) { UserShare = ApiLimits.UserShare };
        var gate = new FlowGate(Configuration(seats), seats, time);
        var request = new FlowRequest(Requests.User("ann", "system:authenticated"), "list", "example.com", "things", "", "");
        Task<AdmittedRequest> Enter() => gate.EnterAsync(new DefaultHttpContext(), request, seats: 1).AsTask();
        Task<AdmittedRequest> next;
        var waiting = new List<Task>();
        while ((next = Enter()).IsCompleted) waiting.Add((await next).WaitForOtherServerAsync(answer.Task, time));

        time.Advance(TimeSpan.FromSeconds(1));

        (await next.WaitAsync(TimeSpan.FromMinutes(1))).Dispose();
        Assert.DoesNotContain(waiting, w => w.IsCompleted);
        answer.SetResult();
        await Task.WhenAll(waiting);
    }

    [Theory]
    [InlineData("system:node:a", "system:nodes", true, 0)]
    [InlineData("system:cloud-controller-manager", "system:authenticated", true, 0)]
    [InlineData("system:kube-scheduler", "system:authenticated", false, 1)]
    [InlineData("ann", "system:authenticated", true, 1)]
    public async Task A_component_frees_its_seats_if_a_webhook_hangs(string name, string group, bool hangs, int kept)
    {
        var (time, answer, user) = (new FakeTimeProvider(), new TaskCompletionSource(), Requests.User(name, group));
        var seats = new SeatDispatcher(time) { UserShare = ApiLimits.UserShare };
        var gate = new FlowGate(Configuration(seats), seats, time);
        var request = new FlowRequest(user, "patch", "", "pods/status", "slow", "");
        using AdmittedRequest admitted = await gate.EnterAsync(new DefaultHttpContext(), request, seats: 1);
        PriorityLevel level = gate.Classify(new DefaultHttpContext(), request).Level!;
        var context = Requests.Context(new InMemoryObjects(), "", "pods", user: user);
        if (!hangs) answer.SetResult();

        Task waiting = new WebhookWaits(time).For(context, admitted)?.WaitAsync(answer.Task) ?? answer.Task;
        await Task.Run(() => time.Advance(TimeSpan.FromSeconds(1)));

        Assert.Equal(kept, level.Used);
        answer.TrySetResult();
        await waiting;
    }

    [Fact]
    public async Task Users_that_do_not_read_their_responses_free_their_seats_for_others()
    {
        var time = new FakeTimeProvider();
        var seats = new SeatDispatcher(time) { UserShare = ApiLimits.UserShare };
        var gate = new FlowGate(Configuration(seats), seats, time);
        for (int user = 0; ; user++)
        {
            var unread = new Pipe(new PipeOptions(pauseWriterThreshold: 1, resumeWriterThreshold: 1));
            var http = new DefaultHttpContext { Response = { Body = unread.Writer.AsStream() } };
            http.Features.Set(new BodySender(time));
            var request = new FlowRequest(Requests.User($"system:node:{user}", "system:nodes"), "get", "", "nodes", "", "");
            Task<AdmittedRequest> entering = gate.EnterAsync(http, request, seats: 3).AsTask();
            if (!entering.IsCompleted)
            {
                time.Advance(TimeSpan.FromSeconds(1));
                Assert.Equal(3, (await entering.WaitAsync(TimeSpan.FromMinutes(1))).Seats);
                return;
            }
            Assert.False(BodySender.SendAsync(http, new byte[10]).AsTask().IsCompleted);
        }
    }

    [Fact]
    public async Task Writes_that_wait_for_their_turn_have_no_seats()
    {
        var time = new FakeTimeProvider();
        var seats = new SeatDispatcher(time) { UserShare = ApiLimits.UserShare };
        var (gate, turns) = (new FlowGate(Configuration(seats), seats, time), new WriteTurns(1, time));
        var (unread, writes) = (new TaskCompletionSource(), new List<Task>());
        var context = Requests.Context(new InMemoryObjects(), "", "pods");
        for (int user = 0; user < 500; user++)
        {
            var request = new FlowRequest(Requests.User($"user-{user}", "system:authenticated"), "create", "", "pods", "", "");
            Task<AdmittedRequest> entering = gate.EnterAsync(new DefaultHttpContext(), request, seats: 2).AsTask();
            Assert.True(entering.IsCompleted);
            writes.Add(WriteAsync(await entering));
        }

        unread.SetResult();
        await Task.WhenAll(writes).WaitAsync(TimeSpan.FromMinutes(1));

        async Task WriteAsync(AdmittedRequest admitted)
        {
            using (admitted) await turns.RunAsync(context, admitted, () => unread.Task);
        }
    }

    [Fact]
    public async Task A_write_that_has_waited_for_its_turn_does_not_start_without_seats()
    {
        var time = new FakeTimeProvider();
        var seats = new SeatDispatcher(time) { UserShare = ApiLimits.UserShare };
        var (gate, turns) = (new FlowGate(Configuration(seats), seats, time), new WriteTurns(1, time));
        var context = Requests.Context(new InMemoryObjects(), "", "pods");
        var request = new FlowRequest(Requests.User("ann", "system:authenticated"), "create", "", "pods", "", "");
        var first = new TaskCompletionSource();
        Task earlier = turns.RunAsync(context, 2, () => first.Task);
        using AdmittedRequest admitted = await gate.EnterAsync(new DefaultHttpContext(), request, seats: 2);
        Task write = turns.RunAsync(context, admitted, () => throw new InvalidOperationException("started without seats"));
        seats.Configure([new LevelLimits { Name = "global-default", Nominal = 0, Min = 0, Max = 0 }]);

        first.SetResult();
        await earlier;

        var refusal = await Assert.ThrowsAsync<StatusException>(() => write.WaitAsync(TimeSpan.FromMinutes(1)));
        Assert.Equal(429, refusal.Status.Code);
    }

    [Fact]
    public async Task A_large_request_adds_a_thread_while_it_is_served()
    {
        var seats = new SeatDispatcher(TimeProvider.System) { UserShare = ApiLimits.UserShare };
        var gate = new FlowGate(Configuration(seats), seats, TimeProvider.System);
        var request = new FlowRequest(Requests.User("ann", "system:authenticated"), "create", "", "configmaps", "a", "");
        int before = Threads();

        using (await EnterAsync(seats: 1)) Assert.Equal(before, Threads());
        using (await EnterAsync(seats: 4)) Assert.Equal(before + 1, Threads());
        Assert.Equal(before, Threads());

        async Task<AdmittedRequest> EnterAsync(int seats)
        {
            var exchange = new Exchange(new DefaultHttpContext(), null!);
            exchange.Admitted = await gate.EnterAsync(exchange.Http, request, seats);
            await new UserLimits(TimeProvider.System).WatchSeatsAsync(exchange, _ => Task.CompletedTask);
            return exchange.Admitted;
        }

        static int Threads()
        {
            ThreadPool.GetMinThreads(out int workers, out _);
            return workers;
        }
    }

    private static IReadOnlyList<CompiledSchema> Defaults() => Configuration(new SeatDispatcher(TimeProvider.System)).Current();

    private static FlowConfiguration Configuration(SeatDispatcher seats)
    {
        var objects = new InMemoryObjects();
        var status = new FlowStatus(objects, objects, TimeProvider.System, Microsoft.Extensions.Logging.Abstractions.NullLogger.Instance);
        return new FlowConfiguration(() => null, () => null, seats, new FlowMetrics(new MetricRegistry()), status, 600);
    }
}
