using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Authentication;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.Configuration;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Webhooks;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.ApiServer.Tests.Authorization;

/// <summary>Webhooks for tokens and for authorization.</summary>
public sealed class ReviewWebhookTests : IAsyncLifetime
{
    private static readonly AuthorizationAttributes ListPods = new()
    {
        User = new UserInfo { Name = "ann", Groups = ["dev"] },
        Verb = "list",
        IsResourceRequest = true,
        Version = "v1",
        Resource = "pods",
        Namespace = "shop",
        FieldSelector = "spec.nodeName=a",
        LabelSelector = "app!=web",
    };

    private readonly TestFiles _files = new();
    private ExternalServer _hook = null!;

    public async ValueTask InitializeAsync() => _hook = await ExternalServer.StartAsync();

    public async ValueTask DisposeAsync()
    {
        await _hook.DisposeAsync();
        _files.Dispose();
    }

    [Fact]
    public async Task Refusals_do_not_displace_other_answers()
    {
        int calls = 0;
        var cache = new ReviewCache<bool>(question => Task.FromResult((question.Length == 0 && ++calls > 0, TimeSpan.FromMinutes(1))),
            false, isKnown => !isKnown, _files.Time);
        await cache.GetAsync([], default);
        for (int i = 0; i < 10_100; i++) await cache.GetAsync(BitConverter.GetBytes(i), default);

        Assert.True(await cache.GetAsync([], default));
        Assert.Equal(1, calls);
    }

    [Fact]
    public async Task A_token_is_reviewed_once_in_a_while_and_a_failure_is_not_cached()
    {
        var tokens = new WebhookTokens(WebhookKubeconfig.Load("flag", _hook.Kubeconfig(_files), _files.Time),
            new AuthenticationOptions { ApiAudiences = ["api"] }, _files.Time);
        ValueTask<TokenResult> Ask(string token, string audience = "api") => tokens.AuthenticateTokenAsync(token, [audience], default);

        _hook.Answer = _ => null;
        Assert.Contains("status code 500", (await Ask("t1")).Error, StringComparison.Ordinal);
        _hook.Answer = _ => """{"status":{"authenticated":true,"user":{"username":"ann","groups":["dev"]}}}""";
        Assert.Equal("ann", (await Ask("t1")).User?.Name);
        Assert.Null((await Ask("t1", "vault")).User);
        _hook.Answer = _ => """{"status":{"user":{"username":"ann"}}}""";
        Assert.Null((await Ask("t2")).User);
        Assert.NotNull((await Ask("t1")).User);
        _files.Time.Advance(TimeSpan.FromMinutes(2));
        Assert.Null((await Ask("t1")).User);

        Assert.Equal(5, _hook.Requests.Count);
        var (_, authorization, body) = _hook.Requests.First();
        Assert.Equal(("Bearer ours", """{"token":"t1","audiences":["api"]}"""), (authorization, body!["spec"]!.ToJsonString()));
    }

    [Fact]
    public async Task A_token_is_reviewed_through_a_slow_link_by_a_webhook_that_takes_long()
    {
        SlowLink link = _hook.UseSlowLink();
        var tokens = new WebhookTokens(WebhookKubeconfig.Load("flag", _hook.Kubeconfig(_files), _files.Time),
            new AuthenticationOptions { ApiAudiences = ["api"] }, _files.Time);
        _hook.Answer = _ =>
        {
            _files.Time.Advance(TimeSpan.FromSeconds(20));
            return """{"status":{"authenticated":true,"user":{"username":"ann"}}}""";
        };

        Assert.Equal("ann", (await tokens.AuthenticateTokenAsync("t", ["api"], default)).User?.Name);
        Assert.NotEqual(0, link.SplitReplies);
    }

    [Fact]
    public async Task A_request_is_authorized_through_a_slow_link()
    {
        SlowLink link = _hook.UseSlowLink();
        _hook.Answer = _ => """{"status":{"allowed":true}}""";

        Assert.Equal(AuthorizationVerdict.Allow, (await FromFile("failurePolicy: Deny").AuthorizeAsync(ListPods, default)).Verdict);
        Assert.NotEqual(0, link.SplitReplies);
    }

    [Theory]
    [InlineData("""{"status":{"allowed":true}}""", "NoOpinion", AuthorizationVerdict.Allow)]
    [InlineData("""{"status":{"allowed":false}}""", "Deny", AuthorizationVerdict.NoOpinion)]
    [InlineData("""{"status":{"allowed":true,"denied":true}}""", "NoOpinion", AuthorizationVerdict.Deny)]
    [InlineData("""{"status":{"allowed":"true"}}""", "Deny", AuthorizationVerdict.Deny)]
    [InlineData("{}", "Deny", AuthorizationVerdict.Deny)]
    [InlineData(null, "NoOpinion", AuthorizationVerdict.NoOpinion)]
    public async Task The_answer_or_the_failure_policy_decides(string? answer, string policy, AuthorizationVerdict expected)
    {
        _hook.Answer = _ => answer;

        AuthorizationDecision decision = await FromFile($"failurePolicy: {policy}").AuthorizeAsync(ListPods, default);
        Assert.Equal(expected, decision.Verdict);
        if (answer is null) Assert.True(decision.HasFailed);
    }

    [Fact]
    public async Task Permissions_are_cached_longer_than_refusals_and_only_for_the_same_request()
    {
        IAuthorizer authorizer = Create(new AuthorizationOptions { Modes = ["Webhook"], WebhookConfigFile = _hook.Kubeconfig(_files) });
        async Task<bool> Allows(AuthorizationAttributes a) => (await authorizer.AuthorizeAsync(a, default)).IsAllowed;
        AuthorizationAttributes wider = ListPods with { FieldSelector = null };

        _hook.Answer = _ => """{"status":{"allowed":true}}""";
        Assert.True(await Allows(ListPods));
        _hook.Answer = _ => """{"status":{"allowed":false}}""";
        Assert.False(await Allows(wider) || await Allows(wider));
        _files.Time.Advance(TimeSpan.FromMinutes(1));
        Assert.True(await Allows(ListPods) && !await Allows(wider));

        Assert.Equal(3, _hook.Requests.Count);
        Assert.Equal(
            """{"user":"ann","uid":"","extra":{},"resourceAttributes":{"namespace":"shop","verb":"list","group":"","version":"v1","resource":"pods","subresource":"","name":"","fieldSelector":{"requirements":[{"key":"spec.nodeName","operator":"In","values":["a"]}]},"labelSelector":{"requirements":[{"key":"app","operator":"NotIn","values":["web"]}]}},"group":["dev"]}""",
            _hook.Requests.First().Body!["spec"]!.ToJsonString());
    }

    [Theory]
    [InlineData("has(request.resourceAttributes) && 'dev' in request.groups", AuthorizationVerdict.Allow)]
    [InlineData("request.resourceAttributes.namespace == 'kube-system'", AuthorizationVerdict.NoOpinion)]
    [InlineData("request.nonResourceAttributes.path == '/'", AuthorizationVerdict.Deny)]
    public async Task Match_conditions_select_requests(string condition, AuthorizationVerdict expected)
    {
        _hook.Answer = _ => """{"status":{"allowed":true}}""";
        IAuthorizer authorizer = FromFile(
            $$"""failurePolicy: Deny, matchConditionSubjectAccessReviewVersion: v1, matchConditions: [{expression: "{{condition}}"}]""");

        Assert.Equal(expected, (await authorizer.AuthorizeAsync(ListPods, default)).Verdict);
    }

    [Fact]
    public async Task Equal_questions_share_a_call_and_pending_calls_are_limited()
    {
        var (answer, calls) = (new TaskCompletionSource<(string, TimeSpan)>(), 0);
        var cache = new ReviewCache<string>(_ => Interlocked.Increment(ref calls) > 0 ? answer.Task : null!, "busy", _ => false,
            _files.Time);

        var asked = Enumerable.Range(0, 1200).Select(i => cache.GetAsync(BitConverter.GetBytes(i / 2), default).AsTask()).ToList();
        answer.SetResult(("yes", TimeSpan.Zero));

        Assert.Equal((200, 500), ((await Task.WhenAll(asked)).Count(a => a == "busy"), calls));
    }

    [Fact]
    public async Task A_flood_of_refusals_does_not_lock_out_who_was_accepted_before()
    {
        var (slow, minute) = (new TaskCompletionSource<(string, TimeSpan)>(), TimeSpan.FromMinutes(1));
        var cache = new ReviewCache<string>(q => q.Length == 8 ? slow.Task : Task.FromResult((q.Length == 1 ? "yes" : "no", minute)),
            "busy", answer => answer == "no", _files.Time);
        await cache.GetAsync([1], default);
        _files.Time.Advance(2 * minute);

        for (var i = 0; i < 12_000; i++) await cache.GetAsync(BitConverter.GetBytes(i), default);
        var pending = Enumerable.Range(0, 500).Select(i => cache.GetAsync(BitConverter.GetBytes((long)i), default).AsTask()).ToList();

        Assert.Equal(("yes", "busy"), (await cache.GetAsync([1], default), await cache.GetAsync([2], default)));
        slow.SetResult(("no", minute));
        await Task.WhenAll(pending);
    }

    [Fact]
    public void What_would_be_ignored_is_refused()
    {
        string Mistake(Action load) => Assert.Throws<ConfigurationException>(load).Message;

        Assert.Contains("users[0].user.exec",
            Mistake(() => WebhookKubeconfig.Load("flag", _hook.Kubeconfig(_files, "{exec: {}}"), _files.Time)));
        Assert.Contains("mode Webhook", Mistake(() => Create(new AuthorizationOptions { WebhookConfigFile = "a" })));
        Assert.Contains("can not be specified", Mistake(() => Create(new AuthorizationOptions { ConfigFile = "a", Modes = ["RBAC"] })));
        Assert.Contains("failurePolicy: Unsupported value", Mistake(() => FromFile("failurePolicy: Allow")));
    }

    private IAuthorizer Create(AuthorizationOptions options) =>
        new ConfiguredAuthorizers(options, _ => throw new InvalidOperationException(), _files.Instruments).Create().Single();

    private IAuthorizer FromFile(string settings) => Create(new AuthorizationOptions
    {
        ConfigFile = _files.Write("authorization.yaml", $$"""
            apiVersion: apiserver.config.k8s.io/v1
            kind: AuthorizationConfiguration
            authorizers:
            - type: Webhook
              name: hook
              webhook: { {{settings}}, timeout: 3s, subjectAccessReviewVersion: v1,
                connectionInfo: {type: KubeConfigFile, kubeConfigFile: {{_hook.Kubeconfig(_files)}} } }
            """),
    });
}
