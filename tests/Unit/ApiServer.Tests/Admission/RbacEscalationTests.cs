using System.Text.Json.Nodes;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.Authorization.Rbac;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Protections.Admission;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ApiServer.Tests.Admission;

/// <summary>Alice may read pods. Whatever she writes, nobody gets more by it than that.</summary>
public sealed class RbacEscalationTests
{
    private const string Group = "rbac.authorization.k8s.io";
    private const string Readers =
        """{"metadata":{"name":"readers"},"rules":[{"verbs":["get","list"],"apiGroups":[""],"resources":["pods"]}]}""";
    private const string All = """{"metadata":{"name":"all"},"rules":[{"verbs":["*"],"apiGroups":["*"],"resources":["*"]}]}""";
    private const string Sum =
        """{"metadata":{"name":"sum"},"aggregationRule":{"clusterRoleSelectors":[{"matchLabels":{"into":"sum"}}]},"rules":[]}""";

    private readonly InMemoryObjects _objects = new InMemoryObjects()
        .With(Group, "clusterroles", Readers)
        .With(Group, "clusterroles", All)
        .With(Group, "clusterroles", Sum)
        .With(Group, "clusterrolebindings",
            """{"metadata":{"name":"b"},"roleRef":{"kind":"ClusterRole","name":"readers"},"subjects":[{"kind":"User","name":"alice"}]}""");

    [Theory]
    [InlineData("roles", """{"metadata":{"name":"r"},"rules":[{"verbs":["list"],"apiGroups":[""],"resources":["pods"]}]}""", null)]
    [InlineData("roles", """{"metadata":{"name":"r"},"rules":[{"verbs":["list","delete"],"apiGroups":[""],"resources":["pods"]}]}""",
        "attempting to grant RBAC permissions not currently held:\n{APIGroups:[\"\"], Resources:[\"pods\"], Verbs:[\"list\" \"delete\"]}")]
    [InlineData("rolebindings",
        """{"metadata":{"name":"b"},"roleRef":{"kind":"ClusterRole","name":"readers"},"subjects":[{"kind":"User","name":"bob"}]}""", null)]
    [InlineData("rolebindings",
        """{"metadata":{"name":"b"},"roleRef":{"kind":"ClusterRole","name":"all"},"subjects":[{"kind":"User","name":"alice"}]}""",
        "not currently held")]
    [InlineData("clusterroles", Sum, "must have cluster-admin privileges to use the aggregationRule")]
    public async Task New_roles_and_bindings_give_only_what_their_author_has(string resource, string body, string? refusal) =>
        await CheckAsync(resource, body, null, refusal);

    [Theory]
    [InlineData(All,
        """{"metadata":{"name":"all","labels":{"rbac.authorization.k8s.io/aggregate-to-view":"true"}},"rules":[{"verbs":["*"],"apiGroups":["*"],"resources":["*"]}]}""",
        "not currently held")]
    [InlineData(Readers,
        """{"metadata":{"name":"readers","labels":{"into":"sum"}},"rules":[{"verbs":["get","list"],"apiGroups":[""],"resources":["pods"]}]}""",
        null)]
    [InlineData(Sum, """{"metadata":{"name":"sum"},"rules":[]}""", "must have cluster-admin privileges")]
    [InlineData(All,
        """{"metadata":{"name":"all","finalizers":["a/b"],"ownerReferences":[{"name":"x"}]},"rules":[{"verbs":["*"],"apiGroups":["*"],"resources":["*"]}]}""",
        null)]
    public async Task Changing_anything_that_grants_takes_all_that_the_role_holds(string old, string now, string? refusal) =>
        await CheckAsync("clusterroles", now, old, refusal);

    [Fact]
    public async Task A_rule_that_stands_for_billions_of_permissions_is_refused_at_once()
    {
        string Repeat(string text) => string.Join(',', Enumerable.Repeat($"\"{text}\"", 20_000));
        var role = $$"""{"metadata":{"name":"r"},"rules":[{"verbs":[{{Repeat("get")}}],"apiGroups":[{{Repeat("")}}],"resources":[{{Repeat("pods")}}]}]}""";
        await CheckAsync("roles", role, null, "not currently held");
    }

    [Fact]
    public async Task Who_may_escalate_or_bind_may_give_more()
    {
        var plugin = new RbacEscalation(new RbacAuthorizer(_objects), new FixedAuthorizer(AuthorizationDecision.Allow()));
        await plugin.ValidateAsync(Requests.Write(_objects, "clusterroles", Sum, Group, ns: ""), default);
        await plugin.ValidateAsync(
            Requests.Write(_objects, "rolebindings",
                """{"metadata":{"name":"b"},"roleRef":{"kind":"ClusterRole","name":"all"},"subjects":[{"kind":"User","name":"alice"}]}""",
                Group), default);
    }

    [Theory]
    [InlineData("system:kube-controller-manager", "roles", "rules", """[{"verbs":["get"],"apiGroups":["*"],"resources":["*"]}]""", 403)]
    [InlineData("system:kube-controller-manager", "rolebindings", "subjects", """[{"kind":"User","name":"eve"}]""", 403)]
    [InlineData("system:kube-controller-manager", "roles", "metadata", """{"name":"r","labels":{"into":"sum"}}""", null)]
    [InlineData("system:kube-controller-manager", "clusterroles", "metadata", """{"name":"r","labels":{"a":"b"}}""", null)]
    [InlineData("system:kube-controller-manager", "clusterroles", "metadata", """{"name":"r","labels":{"into":"sum"}}""", 403)]
    [InlineData("alice", "rolebindings", "subjects", """[{"kind":"User","name":"eve"}]""", null)]
    public async Task A_webhook_cannot_grant_the_permissions_of_a_controller(
        string user, string resource, string member, string value, int? code)
    {
        const string Empty = """{"metadata":{"name":"r"}}""";
        var write = Requests.Write(_objects, resource, Empty, Group, Empty, AdmissionOperation.Update, user: Requests.User(user));
        var mutated = Requests.Json(Empty);
        mutated[member] = JsonNode.Parse(value);
        ObjectChange.Set(write, new ApiObject(mutated), write.Resource.Schema);
        var plugin = new MutatedGrants(
            new RbacEscalation(new RbacAuthorizer(_objects), new FixedAuthorizer(AuthorizationDecision.Allow())), new(_objects));
        var error = await Record.ExceptionAsync(() => plugin.ValidateAsync(write, default).AsTask());
        Assert.Equal(code, (error as StatusException)?.Code);
    }

    private async Task CheckAsync(string resource, string body, string? old, string? refusal)
    {
        var rbac = new RbacAuthorizer(_objects);
        var attributes = Requests.Write(
            _objects, resource, body, Group, old, old is null ? AdmissionOperation.Create : AdmissionOperation.Update,
            ns: resource.StartsWith("cluster", StringComparison.Ordinal) ? "" : "default");
        var error = await Record.ExceptionAsync(() => new RbacEscalation(rbac, rbac).ValidateAsync(attributes, default).AsTask());
        if (refusal is null) Assert.Null(error);
        else Assert.Contains(refusal, Assert.IsType<StatusException>(error).Message, StringComparison.Ordinal);
    }
}
