using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Audit;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Protections.Users;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.ApiServer.Tests.Audit;

public sealed class AuditTests : IDisposable
{
    private const string Pod = "/api/v1/namespaces/shop/pods/web";

    private static readonly UserInfo Ann = new() { Name = "ann", Groups = ["dev"] };

    private readonly TestFiles _files = new();

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData("users: [ann], userGroups: [ops, dev], verbs: [get]", Pod, true)]
    [InlineData("users: [bob]", Pod, false)]
    [InlineData("userGroups: [ops]", Pod, false)]
    [InlineData("verbs: [get]", "/api/v1/pods", false)]
    [InlineData("resources: [{resources: [pods], resourceNames: [web]}]", Pod, true)]
    [InlineData("resources: [{resources: [pods], resourceNames: [db]}]", Pod, false)]
    [InlineData("resources: [{resources: [pods]}]", Pod + "/log", false)]
    [InlineData("resources: [{resources: [pods/log]}]", Pod + "/log", true)]
    [InlineData("resources: [{resources: ['*/log']}]", Pod, false)]
    [InlineData("resources: [{resources: ['pods/*']}]", Pod + "/exec", true)]
    [InlineData("resources: [{group: apps}]", Pod, false)]
    [InlineData("namespaces: ['']", "/api/v1/nodes", true)]
    [InlineData("namespaces: ['']", "/metrics", false)]
    [InlineData("nonResourceURLs: ['/api*']", "/apis/apps", true)]
    [InlineData("nonResourceURLs: ['/api*']", Pod, false)]
    public async Task A_rule_selects_requests(string rule, string path, bool matches)
    {
        using Auditor auditor = Create($"{{level: None, {rule}}}, {{level: Metadata}}");

        Assert.Equal(matches, AuditedRequest.Of((await BeginAsync(auditor, path)).Http) is null);
    }

    [Theory]
    [InlineData("", "the policy has no rules")]
    [InlineData("{level: metadata}", "rules[0].level: Unsupported value: \"metadata\"")]
    [InlineData("{level: None, user: [ann]}", "unknown or unsupported field \"rules[0].user\"")]
    [InlineData("{level: None, users: [ann], users: []}", "duplicate field \"users\"")]
    [InlineData("{level: None, omitStages: [Done]}", "omitStages: Unsupported value")]
    [InlineData("{level: None, resources: [{group: apps/v1}]}", "without a version")]
    [InlineData("{level: None, namespaces: [a], nonResourceURLs: [/a]}", "cannot apply to both")]
    public void Mistakes_are_named(string rules, string expected) =>
        Assert.Contains(expected, Assert.Throws<ConfigurationException>(() => Create(rules)).Message, StringComparison.Ordinal);

    [Fact]
    public async Task A_client_can_neither_hide_nor_forge_an_event()
    {
        using Auditor auditor = Create("{level: RequestResponse, omitStages: [RequestReceived], omitManagedFields: true}");
        var (http, trace) = await BeginAsync(auditor, Pod);
        http.Request.Headers.UserAgent = new string('x', 1023) + "😀";
        http.Request.Headers["X-Forwarded-For"] = "10.0.0.1, nonsense, 10.0.0.2";
        http.Connection.RemoteIpAddress = System.Net.IPAddress.Parse("10.0.0.1");
        AuditedRequest request = AuditedRequest.Of(http)!;
        request.Handle(Requests.Context(new InMemoryObjects(), "", "pods"), "{\"a\":1,\n\"a\":\"\\n\"}"u8.ToArray(), isYaml: false);
        request.SetResponse("""{"items":[{"metadata":{"managedFields":[]}}]}"""u8.ToArray());
        request.Annotate("a/b", "first");
        request.Annotate("a/b", "second");
        request.Annotate(new string('x', 1 << 20), "");
        request.HasPanicked = true;

        await auditor.EndAsync(http, trace, ApiErrors.InternalError("failed"));

        JsonNode line = JsonNode.Parse(Assert.Single(File.ReadAllLines(_files["audit.log"])))!;
        Assert.Equal(
            ["\"Panic\"", """["10.0.0.2","10.0.0.1"]""", """{"a":"\n"}""", """{"items":[{"metadata":{}}]}""",
                """{"a/b":"first","audit.k8s.io/truncated":"true"}"""],
            new[] { "stage", "sourceIPs", "requestObject", "responseObject", "annotations" }.Select(m => line[m]!.ToJsonString()));
    }

    [Theory]
    [InlineData(400)]
    [InlineData(500)]
    public async Task An_error_does_not_bring_a_malformed_Secret_into_the_log(int code)
    {
        using Auditor auditor = Create("{level: Metadata}");
        var (http, trace) = await BeginAsync(auditor, "/api/v1/namespaces/a/secrets");

        await auditor.EndAsync(http, trace, code == 400 ? ApiErrors.BadRequest("hunter2") : ApiErrors.Unclassified("hunter2"));

        string line = File.ReadLines(_files["audit.log"]).Last();
        Assert.Contains($"\"code\":{code}", line, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", line, StringComparison.Ordinal);
    }

    [Fact]
    public void A_long_annotation_hides_neither_itself_nor_the_next_one()
    {
        AuditedRequest request = Requests.Context(new InMemoryObjects(), "", "pods").Audit!;
        request.Annotate("a/a", new string('x', 1 << 20));
        request.Annotate("a/b", new string('x', (256 * 1024) - 3));
        request.Annotate("a/c", "seen");

        Assert.Equal(["a/a", "a/b", "a/c", AuditedRequest.Truncated], request.Annotations.Keys);
        Assert.Equal("seen", request.Annotations["a/c"]);
        Assert.InRange(request.Annotations.Sum(a => a.Value.Length), 1, 256 * 1024);
    }

    [Fact]
    public async Task The_objects_of_a_collection_add_annotations_and_warnings_in_parallel()
    {
        var context = Requests.Context(new InMemoryObjects(), "", "pods", "deletecollection");
        using var start = new Barrier(4);
        await Task.WhenAll(Enumerable.Range(0, 4).Select(worker => Task.Factory.StartNew(() =>
        {
            start.SignalAndWait();
            for (int i = 0; i < 5000; i++)
            {
                var one = context.For("delete", "default", "");
                one.Audit!.Annotate($"{i}/{worker}", "");
                one.AddWarning($"{i % 200}/{worker}");
            }
        }, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default)));

        Assert.Equal((20_000, 800), (context.Audit!.Annotations.Count, context.Warnings.Count));
    }

    [Fact]
    public async Task Only_the_strict_mode_refuses_a_request_that_cannot_be_recorded()
    {
        using Auditor lenient = Create("{level: Metadata}", new AuditOptions { LogPath = "/dev/full" });
        using Auditor strict = Create("{level: Metadata}", new AuditOptions { LogPath = "/dev/full", LogMode = "blocking-strict" });

        await BeginAsync(lenient, Pod);

        Assert.Equal(500, (await Assert.ThrowsAsync<StatusException>(() => BeginAsync(strict, Pod))).Code);
        Assert.Contains("apiserver_audit_error_total{plugin=\"log\"} 2", _files.Instruments.Metrics.Render(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Full_files_are_renamed_and_old_ones_deleted()
    {
        string[] others = [_files.Write("audit-other.log", ""), _files.Write("audit-2001-01-01T00-00-00.000.txt", "")];
        string ancient = _files.Write("audit-2001-01-01T00-00-00.000.log", "");
        using var file = new AuditFile(new AuditOptions { LogPath = _files["audit.log"], LogMaxSize = 1, LogMaxBackups = 2 }, _files.Time);
        Task Write(char c) => file.WriteAsync([Encoding.ASCII.GetBytes(new string(c, 600_000))], default);

        foreach (char c in "ab") await Write(c);
        Assert.False(File.Exists(ancient));
        foreach (char c in "cd") await Write(c);

        var kept = Directory.GetFiles(_files[""]).Except(others).Order(StringComparer.Ordinal).ToList();
        Assert.Equal("bcd", string.Concat(kept.Select(f => File.ReadAllText(f)[0])));
        Assert.All(kept, f => Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(f)));
        Assert.All(others, f => Assert.True(File.Exists(f)));
    }

    /// <summary>Both API servers of <c>mk up</c> get the same flags.</summary>
    [Fact]
    public async Task Servers_that_share_a_file_lose_no_event_when_they_write_or_rotate()
    {
        var options = new AuditOptions { LogPath = _files["audit.log"], LogMaxSize = 1 };
        var lines = Enumerable.Range(0, 20_000).Select(number => $"{number:D200}").ToList();
        using var start = new Barrier(2);

        await Task.WhenAll(lines.Chunk(lines.Count / 2).Select(half => Task.Factory.StartNew(async () =>
        {
            using var file = new AuditFile(options, _files.Time);
            start.SignalAndWait();
            foreach (var line in half) await file.WriteAsync([Encoding.ASCII.GetBytes(line)], default);
        }, default, TaskCreationOptions.LongRunning, TaskScheduler.Default).Unwrap()));

        Assert.Equal(lines, Directory.GetFiles(_files[""]).SelectMany(File.ReadLines).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Batches_are_limited_retried_and_sent_before_the_server_stops()
    {
        await using ExternalServer hook = await ExternalServer.StartAsync();
        hook.Answer = _ => hook.Requests.Count == 1 ? null : "";
        using Auditor auditor = Create("{level: Metadata}", new AuditOptions
        {
            WebhookConfigFile = hook.Kubeconfig(_files),
            WebhookBufferSize = 5,
            WebhookBatchSize = 2,
            WebhookInitialBackoff = TimeSpan.Zero,
        });
        for (int i = 0; i < 7; i++) await BeginAsync(auditor, $"/{i}");

        using var stop = new CancellationTokenSource();
        Task running = auditor.RunAsync(stop.Token);
        while (hook.Requests.Count < 3) await Task.Delay(5);
        await stop.CancelAsync();
        await running;

        // A batch whose response is pending when the server stops is sent again.
        string[] batches =
            [.. hook.Requests.Select(r => string.Concat(r.Body!["items"]!.AsArray().Select(e => (string)e!["requestURI"]!)))];
        Assert.Equal(["/0/1", "/0/1", "/2/3", "/4"], [batches[0], .. batches.Skip(1).Distinct()]);
        Assert.Contains("apiserver_audit_error_total{plugin=\"webhook\"} 2", _files.Instruments.Metrics.Render(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_user_with_many_waiting_events_is_refused_and_suppresses_no_events()
    {
        var answer = new TaskCompletionSource();
        await using LoopbackServer hook = await LoopbackServer.StartAsync(_ => answer.Task);
        string config = _files.Write("webhook.conf", $$$"""
            clusters: [{name: c, cluster: {server: "{{{hook.Address}}}"}}]
            contexts: [{name: x, context: {cluster: c}}]
            current-context: x
            """);
        using Auditor auditor = Create("{level: Metadata, verbs: [get], nonResourceURLs: [/quiet], omitStages: [RequestReceived]}, "
            + "{level: Metadata}", new AuditOptions { WebhookConfigFile = config, WebhookMode = "blocking-strict" });
        var (http, trace) = await BeginAsync(auditor, "/quiet");
        List<Task> waiting = [.. Enumerable.Range(0, AuditBacklog.MaxWaiting).Select(_ => BeginAsync(auditor, Pod))];

        Assert.Equal(429, (await Assert.ThrowsAsync<StatusException>(() => BeginAsync(auditor, "/quiet"))).Code);
        waiting.AddRange(auditor.EndAsync(http, trace, null).AsTask(), BeginAsync(auditor, Pod, Requests.User("bob")));

        Assert.DoesNotContain(waiting, w => w.IsCompleted);
        answer.SetResult();
        await Task.WhenAll(waiting);
        await BeginAsync(auditor, Pod);
    }

    [Fact]
    public async Task When_all_users_together_have_many_waiting_events_only_those_without_any_are_admitted()
    {
        var answer = new TaskCompletionSource();
        var backend = new BlockingBackend(new SlowSink(answer.Task), new AuditLosses("webhook", _files.Instruments), isStrict: true,
            new AuditBacklog());
        using Auditor auditor = Create("{level: Metadata}");
        AuditedRequest ann = AuditedRequest.Of((await BeginAsync(auditor, Pod)).Http)!;
        AuditedRequest bob = AuditedRequest.Of((await BeginAsync(auditor, Pod, Requests.User("bob"))).Http)!;
        Task<bool> small = backend.AddAsync([1], ann).AsTask();
        Assert.Null(backend.RefusalFor(Ann));

        Task<bool> large = backend.AddAsync(new byte[AuditBacklog.MaxBytes], bob).AsTask();

        Assert.NotNull(backend.RefusalFor(Ann));
        Assert.Null(backend.RefusalFor(Requests.User("carol")));
        answer.SetResult();
        await Task.WhenAll(small, large);
        Assert.Null(backend.RefusalFor(Ann));
    }

    private sealed class SlowSink(Task written) : IAuditSink
    {
        public Task WriteAsync(IReadOnlyList<byte[]> events, CancellationToken cancellationToken) => written;
    }

    private async Task<(HttpContext Http, RequestTrace Trace)> BeginAsync(Auditor auditor, string path, UserInfo? user = null)
    {
        var http = new DefaultHttpContext { Request = { Method = "GET", Path = path } };
        var trace = new RequestTrace(_files.Time);
        await auditor.BeginAsync(http, trace, user ?? Ann);
        return (http, trace);
    }

    private Auditor Create(string rules, AuditOptions? options = null)
    {
        string policy = _files.Write("policy.yaml", $"apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{rules}]");
        return new Auditor((options ?? new AuditOptions { LogPath = _files["audit.log"] }) with { PolicyFile = policy },
            _files.Instruments, () => new AuditBacklog());
    }
}
