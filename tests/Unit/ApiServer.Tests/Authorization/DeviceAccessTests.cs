using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Admission.Nodes;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.Authorization.Bootstrap;
using MiniKube.ControlPlane.ApiServer.Authorization.Nodes;
using MiniKube.ControlPlane.ApiServer.Authorization.Rbac;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Protections.Admission;
using MiniKube.ControlPlane.ApiServer.Requests;

namespace MiniKube.ApiServer.Tests.Authorization;

/// <summary>What nodes, drivers and the control plane may do with slices and claims.</summary>
public sealed class DeviceAccessTests
{
    private const string Group = "resource.k8s.io";
    private const string Driver = "system:serviceaccount:gpu:driver";
    private const string Report = Allocated + ""","devices":[{"driver":"gpu","pool":"p","device":"d"}]""";

    private const string Allocated = """
        "allocation":{"nodeSelector":{"nodeSelectorTerms":[{"matchFields":[{"key":"metadata.name","operator":"In","values":["n1"]}]}]}}
        """;

    private static readonly UserInfo Node = Requests.User("system:node:n1", "system:nodes");

    private readonly InMemoryObjects _objects = new InMemoryObjects()
        .With(Group, "resourceslices", Slice("n1")).With(Group, "resourceslices", Slice("n2"))
        .With("", "pods", """
            {"metadata":{"name":"p","namespace":"default"},
             "spec":{"nodeName":"n1",
                     "resourceClaims":[{"name":"a","resourceClaimName":"own"},{"name":"b","resourceClaimTemplateName":"t"}]},
             "status":{"resourceClaimStatuses":[{"name":"b","resourceClaimName":"generated"}],
                       "extendedResourceClaimStatus":{"resourceClaimName":"extended"}}}
            """)
        .With("rbac.authorization.k8s.io", "clusterroles", """
            {"metadata":{"name":"driver"},"rules":[{"apiGroups":["resource.k8s.io"],"resources":["resourceclaims/driver"],
             "verbs":["associated-node:patch"],"resourceNames":["gpu"]}]}
            """)
        .With("rbac.authorization.k8s.io", "clusterrolebindings", """
            {"metadata":{"name":"driver"},"roleRef":{"kind":"ClusterRole","name":"driver"},
             "subjects":[{"kind":"ServiceAccount","namespace":"gpu","name":"driver"}]}
            """);

    [Theory]
    [InlineData("get", "resourceclaims", "own", null, true)]
    [InlineData("get", "resourceclaims", "generated", null, true)]
    [InlineData("get", "resourceclaims", "extended", null, true)]
    [InlineData("get", "resourceclaims", "t", null, false)]
    [InlineData("update", "resourceclaims", "own", null, false)]
    [InlineData("create", "resourceslices", "", null, true)]
    [InlineData("update", "resourceslices", "n1", null, true)]
    [InlineData("delete", "resourceslices", "n2", null, false)]
    [InlineData("deletecollection", "resourceslices", "", "spec.driver=gpu,spec.nodeName=n1", true)]
    [InlineData("deletecollection", "resourceslices", "", null, false)]
    [InlineData("watch", "resourceslices", "", "spec.nodeName=n2", false)]
    public async Task A_node_reaches_its_slices_and_the_claims_of_its_pods(string verb, string resource, string name, string? selector,
        bool allowed) => Assert.Equal(allowed, (await new NodeAuthorizer(_objects).AuthorizeAsync(new AuthorizationAttributes
        {
            User = Node,
            Verb = verb,
            IsResourceRequest = true,
            Group = Group,
            Resource = resource,
            Namespace = resource == "resourceclaims" ? "default" : "",
            Name = name,
            FieldSelector = selector,
        }, default)).IsAllowed);

    [Theory]
    [InlineData(AdmissionOperation.Create, "n1", "^$")]
    [InlineData(AdmissionOperation.Delete, "n1", "^$")]
    [InlineData(AdmissionOperation.Create, "n2", "can only create ResourceSlice with the same NodeName")]
    [InlineData(AdmissionOperation.Create, "", "can only create ResourceSlice with the same NodeName")]
    [InlineData(AdmissionOperation.Delete, "n2", "can only delete ResourceSlice with the same NodeName")]
    public async Task A_node_writes_only_its_own_slices(AdmissionOperation operation, string node, string expected)
    {
        var isNew = operation == AdmissionOperation.Create;
        var write = Requests.Write(_objects, "resourceslices", isNew ? Slice(node) : null, Group, isNew ? null : Slice(node), operation,
            ns: "", user: Node);
        Assert.Matches(expected, await RefusalAsync(new StolenNodes(new NodeRestriction(new RbacAuthorizer(_objects))), write));
    }

    [Theory]
    [InlineData("system:kube-scheduler", "", "", Allocated, "^$")]
    [InlineData("system:kube-controller-manager", "", Report, "", "^$")]
    [InlineData("system:kube-scheduler", "", Report, Report + ""","reservedFor":[{"uid":"1"}]""", "^$")]
    [InlineData(Driver, "n1", Allocated, Report, "^$")]
    [InlineData(Driver, "n2", Report, Allocated, "is invalid: status.devices.*arbitrary-node:patch.*is forbidden")]
    [InlineData(Driver, "n1", Allocated, Allocated + ""","devices":[{"driver":"nic"}]""", "associated-node:patch.*\"nic\" is forbidden")]
    [InlineData(Driver, "n1", Allocated, "", "is invalid: status.allocation: Forbidden: changing status.allocation.*resourceclaims/binding")]
    public async Task Each_part_of_a_status_has_its_permission(string name, string node, string before, string after, string expected)
    {
        await new RbacBootstrap(_objects, _objects).RunAsync(default);
        var user = new UserInfo { Name = name, Extra = new Dictionary<string, IReadOnlyList<string>> { [UserInfo.NodeOfToken] = [node] } };
        var write = new AdmissionAttributes
        {
            Context = Requests.Context(_objects, Group, "resourceclaims", "patch", name: "c", user: user, subresource: "status"),
            Operation = AdmissionOperation.Update,
            Object = Claim(after),
            OldObject = Claim(before),
        };
        var refusal = await RefusalAsync(new ClaimStatusAccess(new RbacAuthorizer(_objects)), write);
        Assert.Matches(expected, refusal + string.Concat(write.Context.Warnings));
    }

    private static async Task<string> RefusalAsync(IValidatingAdmission plugin, AdmissionAttributes write) =>
        (await Record.ExceptionAsync(() => plugin.ValidateAsync(write, default).AsTask()))?.Message ?? "";

    private static ApiObject Claim(string status) => new(Requests.Json($$"""{"metadata":{"name":"c"},"status":{ {{status}} } }"""));

    private static string Slice(string node) => $$"""{"metadata":{"name":"{{node}}"},"spec":{"nodeName":"{{node}}"} }""";
}
