using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Authorization.Rbac;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ApiServer.Tests.Admission;

/// <summary>Alice may get ConfigMaps, but not list them, and not get Secrets.</summary>
public sealed class PolicyParamAccessTests
{
    private const string Group = "admissionregistration.k8s.io";
    private const string Rbac = "rbac.authorization.k8s.io";
    private const string OfConfigMaps = """{"paramKind":{"apiVersion":"v1","kind":"ConfigMap"}}""";
    private const string OfSecrets = """{"paramKind":{"apiVersion":"v1","kind":"Secret"}}""";
    private const string ChangedRules =
        """{"paramKind":{"apiVersion":"v1","kind":"Secret"},"validations":[{"expression":"false"}],"mutations":[{"patchType":"x"}]}""";

    private const string OneConfigMap = """{"policyName":"configmaps","paramRef":{"namespace":"a","name":"b"}}""";
    private const string OneSecretForSome =
        """{"policyName":"secrets","paramRef":{"namespace":"a","name":"b"},"matchResources":{"matchPolicy":"Exact"}}""";

    private const string OneSecret = """{"policyName":"secrets","paramRef":{"namespace":"a","name":"b"}}""";

    private readonly InMemoryObjects _objects = new InMemoryObjects()
        .With(Rbac, "clusterroles", """{"metadata":{"name":"a"},"rules":[{"verbs":["get"],"apiGroups":[""],"resources":["configmaps"]}]}""")
        .With(Rbac, "clusterrolebindings",
            """{"metadata":{"name":"a"},"roleRef":{"kind":"ClusterRole","name":"a"},"subjects":[{"kind":"User","name":"alice"}]}""");

    [Theory]
    [InlineData("policies", null, "{}", true)]
    [InlineData("policies", null, OfConfigMaps, true)]
    [InlineData("policies", null, OfSecrets, false)]
    [InlineData("policies", OfConfigMaps, OfSecrets, false)]
    [InlineData("policies", OfSecrets, OfSecrets, true)]
    [InlineData("policies", OfSecrets, ChangedRules, false)]
    [InlineData("policybindings", null, OneConfigMap, true)]
    [InlineData("policybindings", OneConfigMap, OneSecret, false)]
    [InlineData("policybindings", OneSecret, OneSecret, true)]
    [InlineData("policybindings", OneSecretForSome, OneSecret, false)]
    [InlineData("policybindings", null, """{"policyName":"configmaps","paramRef":{"selector":{}}}""", false)]
    [InlineData("policybindings", null, """{"policyName":"missing","paramRef":{"name":"b"}}""", false)]
    public async Task The_author_must_be_allowed_to_read_new_parameters(string suffix, string? before, string now, bool allowed)
    {
        var plugin = new PolicyParamAccess(_objects, new RbacAuthorizer(_objects), () => new ResourceMap(ResourceTable.All));
        foreach (var phase in new[] { "mutating", "validating" })
        {
            var (policies, resource) = ($"{phase}admissionpolicies", $"{phase}admission{suffix}");
            _objects.With(Group, policies, Json(policies, "configmaps", OfConfigMaps));
            _objects.With(Group, policies, Json(policies, "secrets", OfSecrets));
            var old = before is null ? null : Json(resource, "x", before);
            var write = Requests.Write(_objects, resource, Json(resource, "x", now), Group, old);
            var error = await Record.ExceptionAsync(() => plugin.ValidateAsync(write, default).AsTask());
            Assert.Equal(allowed ? null : 403, error is null ? (int?)null : Assert.IsType<StatusException>(error).Code);
        }
    }

    private string Json(string resource, string name, string spec) =>
        $$"""{"kind":"{{_objects.Resource(Group, resource).Kind}}","metadata":{"name":"{{name}}"},"spec":{{spec}} }""";
}
