using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ApiServer.Tests.Admission;

public sealed class QuotaAbuseTests
{
    private readonly InMemoryObjects _objects = new InMemoryObjects().With("", "resourcequotas",
        """{"metadata":{"name":"q","namespace":"default"},"spec":{"hard":{"pods":"1","services.nodeports":"1"}}}""");

    [Fact]
    public async Task A_tenant_cannot_exceed_its_quota_with_mirror_pods()
    {
        var request = Create("pods", """{"metadata":{"name":"m","annotations":{"kubernetes.io/config.mirror":"x"}},"spec":{}}""", "ann");
        await Assert.ThrowsAsync<StatusException>(async () => await new ResourceQuotaPlugin(_objects).ValidateAsync(request, default));
    }

    [Fact]
    public async Task Too_many_node_ports_are_refused_before_they_are_allocated()
    {
        var request = Create("services", """{"metadata":{"name":"s"},"spec":{"type":"NodePort","ports":[{"port":1},{"port":2}]}}""");
        await Assert.ThrowsAsync<StatusException>(async () => await new ResourceQuotaPlugin(_objects).AdmitAsync(request, default));
    }

    [Fact]
    public async Task Mirror_pods_use_up_a_quota_only_for_other_mirror_pods()
    {
        string mirror = """{"metadata":{"name":"m","namespace":"default","annotations":{"kubernetes.io/config.mirror":"x"}},"spec":{}}""";
        var plugin = new ResourceQuotaPlugin(_objects.With("", "pods", mirror));
        await plugin.ValidateAsync(Create("pods", """{"metadata":{"name":"p"},"spec":{}}"""), default);
        await Assert.ThrowsAsync<StatusException>(async () => await plugin.ValidateAsync(Create("pods", mirror), default));
    }

    [Fact]
    public async Task Mirror_pods_are_not_recorded_in_the_status()
    {
        var request = Create("pods", """{"metadata":{"name":"m","annotations":{"kubernetes.io/config.mirror":"x"}},"spec":{}}""");
        await new ResourceQuotaPlugin(_objects).ValidateAsync(request, default);

        var quota = await _objects.GetFreshAsync(_objects.Resource("", "resourcequotas"), "default", "q", default);
        Assert.Null(quota!.Document["status"]);
    }

    [Theory]
    [InlineData("system:node:a", "count/events")]
    [InlineData("system:kube-proxy", "count/events.events.k8s.io")]
    public async Task Nodes_leave_half_of_a_quota_on_events(string user, string counted)
    {
        const string Event = """{"metadata":{"name":"e","namespace":"default"}}""";
        var plugin = new ResourceQuotaPlugin(_objects.With("", "resourcequotas",
            $$"""{"metadata":{"name":"events","namespace":"default"},"spec":{"hard":{"{{counted}}":"2"} } }"""));
        await plugin.ValidateAsync(Create("events", Event, user), default);
        _objects.With("", "events", Event);

        await Assert.ThrowsAsync<StatusException>(async () => await plugin.ValidateAsync(Create("events", Event, user), default));
        await plugin.ValidateAsync(Create("events", Event, "ann"), default);
    }

    [Theory]
    [InlineData("other", 2, true)]
    [InlineData("other", 3, false)]
    [InlineData("default", 2, false)]
    public async Task Only_pods_of_other_namespaces_leave_half_of_a_quota_on_events(string ns, int limit, bool isRefused)
    {
        const string Event = """{"metadata":{"name":"e","namespace":"default"}}""";
        var plugin = new ResourceQuotaPlugin(_objects.With("", "events", Event).With("", "resourcequotas",
            $$"""{"metadata":{"name":"events","namespace":"default"},"spec":{"hard":{"count/events":"{{limit}}"} } }"""));
        var user = Requests.User($"system:serviceaccount:{ns}:app", $"system:serviceaccounts:{ns}") with
        {
            Extra = new Dictionary<string, IReadOnlyList<string>> { [UserInfo.NodeOfToken] = ["a"] },
        };

        var error = await Record.ExceptionAsync(async () => await plugin.ValidateAsync(Create("events", Event, user), default));

        if (isRefused) Assert.Contains($"limited: count/events={limit}", error?.Message, StringComparison.Ordinal);
        else Assert.Null(error);
    }

    private AdmissionAttributes Create(string resource, string json, string user = "system:node:a") =>
        Create(resource, json, Requests.User(user, "system:nodes"));

    private AdmissionAttributes Create(string resource, string json, UserInfo user) => new()
    {
        Context = Requests.Context(_objects, "", resource, user: user),
        Operation = AdmissionOperation.Create,
        Object = new ApiObject(Requests.Json(json)),
    };
}
