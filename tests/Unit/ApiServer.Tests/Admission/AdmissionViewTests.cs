using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Admission.Policies;
using MiniKube.ControlPlane.ApiServer.Authentication.ServiceAccounts;
using MiniKube.ControlPlane.ApiServer.Authorization.Rbac;
using MiniKube.ControlPlane.ApiServer.Http;
using MiniKube.ControlPlane.ApiServer.Http.Subresources;
using MiniKube.ControlPlane.ApiServer.Http.Writing;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ApiServer.Tests.Admission;

/// <summary>What webhooks and policies see of a request.</summary>
public sealed class AdmissionViewTests
{
    private const string Group = "admissionregistration.k8s.io";
    private const string Everything =
        """{"resourceRules":[{"apiGroups":["*"],"apiVersions":["*"],"operations":["*"],"resources":["*/*"]}]}""";

    private static readonly ServedResources Served = new(null!, ResourceTable.All);

    private readonly InMemoryObjects _objects = new InMemoryObjects().With("", "namespaces", """{"metadata":{"name":"default"}}""");

    [Fact]
    public async Task A_new_object_has_no_system_metadata_while_it_is_mutated()
    {
        Policy("mutating", """
            "mutations":[{"patchType":"JSONPatch","jsonPatch":{"expression":
              "[JSONPatch{op: 'add', path: '/data', value: {'seen': object.metadata.map(k, k).sort().join(' ')}}]"}}]
            """);
        var write = Requests.Write(_objects, "configmaps",
            """{"metadata":{"name":"a","uid":"u","generation":1,"creationTimestamp":"2026-01-01T00:00:00Z"}}""");
        var metadata = write.Object!.Document["metadata"]!.DeepClone();

        await Gate().MutateAsync(write.Context, AdmissionOperation.Create, write.Object, null, default);

        Assert.Equal("name", (string?)write.Object.Document["data"]!["seen"]);
        Assert.True(JsonNode.DeepEquals(metadata, write.Object.Document["metadata"]));
    }

    [Fact]
    public async Task A_mutation_cannot_add_a_self_link()
    {
        Policy("mutating", """
            "mutations":[{"patchType":"JSONPatch","jsonPatch":{"expression":"[JSONPatch{op: 'add', path: '/metadata/selfLink', value: '/x'}]"}}]
            """);
        var write = Requests.Write(_objects, "configmaps", """{"metadata":{"name":"a"}}""");

        await Gate().MutateAsync(write.Context, AdmissionOperation.Create, write.Object, null, default);

        Assert.False(write.Object!.Metadata.Has("selfLink"));
    }

    [Fact]
    public async Task The_managed_fields_include_the_write()
    {
        Refuse("object.metadata.?managedFields.orValue([]).exists(m, m.manager == 'kubectl-edit')");
        var write = Requests.Write(_objects, "configmaps", """{"metadata":{"name":"a"}}""");
        write.Object!.PendingOwners = [Requests.Json("""{"manager":"kubectl-edit"}""")];

        await ExpectRefusalAsync(Gate().ValidateAsync(write.Context, AdmissionOperation.Create, write.Object, null, default).AsTask());
    }

    [Fact]
    public async Task A_token_request_has_its_default_audiences()
    {
        Refuse("'api' in object.?spec.audiences.orValue([])");
        var context = Requests.Context(_objects, "", "serviceaccounts", name: "a", subresource: "token",
            services: s => s.AddSingleton(new TokenIssuer(null!, "issuer", ["api"], TimeSpan.Zero, TimeProvider.System)));
        var request = new ApiRequest(new DefaultHttpContext(), default, context, Encoding.UTF8.GetBytes("{}"));

        await ExpectRefusalAsync(
            new HandledSubresource(Gate()).HandleAsync(request, context.Resource.Subresource("token")!, new WriteQuery()));
    }

    [Fact]
    public async Task An_eviction_cannot_claim_that_it_is_being_deleted()
    {
        Refuse("!has(object.metadata.deletionTimestamp)");
        var context = Requests.Context(_objects, "", "pods", name: "a", subresource: "eviction");
        var request = new ApiRequest(new DefaultHttpContext(), default, context,
            Encoding.UTF8.GetBytes("""{"metadata":{"deletionTimestamp":"2020-01-01T00:00:00Z"}}"""));

        await ExpectRefusalAsync(
            new HandledSubresource(Gate()).HandleAsync(request, context.Resource.Subresource("eviction")!, new WriteQuery()));
    }

    [Theory]
    [InlineData("[\"All\"]", "[]")]
    [InlineData("[]", "['All']")]
    public async Task An_eviction_is_a_dry_run_if_its_client_or_a_mutation_says_so(string sent, string mutated)
    {
        Policy("mutating", $$$"""
            "mutations":[{"patchType":"JSONPatch","jsonPatch":{"expression":
              "[JSONPatch{op: 'add', path: '/deleteOptions', value: {'dryRun': {{{mutated}}} } }]"}}]
            """);
        _objects.With("", "pods", """{"metadata":{"name":"a","namespace":"default"},"status":{"phase":"Pending"}}""");
        var context = Requests.Context(_objects, "", "pods", name: "a", subresource: "eviction");
        var request = new ApiRequest(new DefaultHttpContext(), default, context,
            Encoding.UTF8.GetBytes($$"""{"deleteOptions":{"dryRun":{{sent}} } }"""));

        await new HandledSubresource(Gate()).HandleAsync(request, context.Resource.Subresource("eviction")!, new WriteQuery());

        Assert.NotNull(await _objects.GetFreshAsync(context.Resource, "default", "a", default));
    }

    [Fact]
    public void A_patch_has_the_options_of_an_update()
    {
        var context = Requests.Context(_objects, "", "configmaps", verb: "patch", name: "a");
        var request = AdmissionRequest.Of(new AdmissionAttributes { Context = context, Operation = AdmissionOperation.Update });
        Assert.Equal("UpdateOptions", (string?)request["options"]!["kind"]);
    }

    [Fact]
    public async Task A_namespace_is_in_itself_for_parameters_and_permissions()
    {
        Policy("validating", """
            "failurePolicy":"Ignore","paramKind":{"apiVersion":"v1","kind":"ConfigMap"},
            "validations":[{"expression":"authorizer.requestResource.check('remove').allowed()","message":"refused"}]
            """);
        _objects.With(Group, "validatingadmissionpolicybindings",
                """{"metadata":{"name":"b"},"spec":{"policyName":"p","paramRef":{"name":"keep"},"validationActions":["Deny"]}}""")
            .With("", "configmaps", """{"metadata":{"name":"keep","namespace":"default"}}""");
        var write = Requests.Write(_objects, "namespaces", null, old: """{"metadata":{"name":"default"}}""",
            operation: AdmissionOperation.Delete, ns: "", name: "default");
        await ExpectRefusalAsync(Gate().ValidateAsync(write.Context, write.Operation, null, write.OldObject, default).AsTask());

        _objects.With("rbac.authorization.k8s.io", "clusterroles",
                """{"metadata":{"name":"r"},"rules":[{"apiGroups":[""],"resources":["namespaces"],"verbs":["remove"]}]}""")
            .With("rbac.authorization.k8s.io", "rolebindings", """
                {"metadata":{"name":"r","namespace":"default"},"roleRef":{"kind":"ClusterRole","name":"r"},
                 "subjects":[{"kind":"User","name":"alice"}]}
                """);
        await Gate().ValidateAsync(write.Context, write.Operation, null, write.OldObject, default);
    }

    private static async Task ExpectRefusalAsync(Task write) =>
        Assert.EndsWith("refused", (await Assert.ThrowsAsync<StatusException>(() => write)).Message, StringComparison.Ordinal);

    private void Refuse(string condition) =>
        Policy("validating", $$""" "validations":[{"expression":"!({{condition}})","message":"refused"}] """);

    private void Policy(string kind, string rules) => _objects
        .With(Group, $"{kind}admissionpolicies",
            $$$"""{"metadata":{"name":"p"},"spec":{"matchConstraints":{{{Everything}}},{{{rules}}} }}""")
        .With(Group, $"{kind}admissionpolicybindings",
            """{"metadata":{"name":"b"},"spec":{"policyName":"p","validationActions":["Deny"]}}""");

    private AdmissionGate Gate() => new(
        [new MutatingPolicies(_objects, new RbacAuthorizer(_objects), Served)],
        [new ValidatingPolicies(_objects, new RbacAuthorizer(_objects), Served)]);
}
