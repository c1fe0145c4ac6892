using System.Text.Json.Nodes;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Admission.Policies;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Protections;
using MiniKube.ControlPlane.ApiServer.Resources;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Types.AdmissionRegistration;

namespace MiniKube.ApiServer.Tests.Admission;

public sealed class MutatingPolicyTests
{
    private const string Group = "admissionregistration.k8s.io";

    private const string Rules =
        """{"namespaceSelector":{},"objectSelector":{},"resourceRules":[{"apiGroups":["apps"],"apiVersions":["v1"],"operations":["CREATE"],"resources":["deployments"]}]}""";

    private static readonly ServedResources Served = new(null!, ResourceTable.All);

    private readonly InMemoryObjects _objects = new InMemoryObjects().With("", "namespaces", """{"metadata":{"name":"default"}}""");

    [Theory]
    [InlineData("Object{metadata: Object.metadata{annotations: {'by': 'policy'}}}", "metadata.annotations.by", "policy")]
    [InlineData("Object{spec: Object.spec{replicas: object.spec.replicas * 2}}", "spec.replicas", "6")]
    [InlineData("has(object.spec.paused) ? Object{} : Object{spec: Object.spec{paused: true}}", "spec.paused", "true")]
    [InlineData("Object{spec: Object.spec{?paused: object.spec.?nothing, replicas: 1}}", "spec.replicas", "1")]
    public Task Fields_are_set(string expression, string path, string expected) => ExpectAsync(Apply(expression), path, expected);

    [Theory]
    [InlineData("[JSONPatch{op: 'replace', path: '/spec/replicas', value: 5}]", "spec.replicas", "5")]
    [InlineData("[JSONPatch{op: 'add', path: '/metadata/labels/' + jsonpatch.escapeKey('a/b'), value: 'c'}]", "metadata.labels.a/b", "c")]
    [InlineData("[JSONPatch{op: 'test', path: '/spec/replicas', value: 9}, JSONPatch{op: 'remove', path: '/spec/replicas'}]", "spec.replicas", "3")]
    [InlineData("[JSONPatch{op: 'add', path: '/spec/strategy', value: Object.spec.strategy{type: 'Recreate'}}]", "spec.strategy.type", "Recreate")]
    [InlineData("[JSONPatch{op: 'test', path: '/spec/paused', value: true}, JSONPatch{op: 'remove', path: '/spec'}]", "spec.replicas", "3")]
    [InlineData("[JSONPatch{op: 'add', path: '/x', value: [Object.spec{replicas: 7}]}, JSONPatch{op: 'move', from: '/x/0', path: '/spec'}, JSONPatch{op: 'remove', path: '/x'}]", "spec.replicas", "7")]
    public Task Patches_are_applied(string expression, string path, string expected) => ExpectAsync(Patch(expression), path, expected);

    [Fact]
    public Task Each_mutation_sees_the_ones_before_it() => ExpectAsync(
        $"{Apply("Object{spec: Object.spec{replicas: 10}}")},{Apply("Object{spec: Object.spec{replicas: object.spec.replicas + 1}}")}",
        "spec.replicas", "11");

    [Theory]
    [InlineData("Object{spec: Object.metadata{replicas: 1}}", "type mismatch: unexpected type name \"Object.metadata\", expected \"Object.spec\"")]
    [InlineData("Object{spec: Object.spec{nothing: 1}}", "unknown field \"spec.nothing\"")]
    [InlineData("Object{spec: Object.spec{selector: Object.spec.selector{matchLabels: {'a': 'b'}}}}", "may not mutate atomic arrays, maps or structs: .spec.selector")]
    [InlineData("Object{spec: Object.spec{replicas: object.spec.nothing}}", "no such key: nothing")]
    [InlineData("Object{metadata: Object.metadata{namespace: 'other'}}", "metadata.namespace must not change")]
    public async Task Changes_that_are_refused(string expression, string why)
    {
        Policy(Apply(expression));
        var error = await Assert.ThrowsAsync<StatusException>(async () => await AdmitAsync());
        Assert.StartsWith("policy 'p' with binding 'b' denied request: ", error.Message, StringComparison.Ordinal);
        Assert.Contains(why, error.Message, StringComparison.Ordinal);
        Assert.Equal((403, "Invalid"), (error.Code, error.Reason));
        Policy(Apply(expression), failurePolicy: "Ignore");
        Assert.Equal("3", Read(await AdmitAsync(), "spec.replicas"));
    }

    /// <summary>Each list contains the one before twice.</summary>
    [Theory]
    [InlineData("[JSONPatch{op: 'add', path: '/metadata/annotations', value: variables.v40}]")]
    [InlineData("[1, 2, 3, 4].map(n, JSONPatch{op: 'add', path: '/metadata/annotations', value: variables.v15})")]
    public async Task An_object_that_would_fill_the_memory(string patch)
    {
        var variables = Enumerable.Range(1, 40).Select(i => $$"""{"name":"v{{i}}","expression":"[variables.v{{i - 1}}, variables.v{{i - 1}}]"}""");
        Policy(Patch(patch),
            $$""" "variables":[{"name":"v0","expression":"['x']"},{{string.Join(',', variables)}}], """);
        var error = await Assert.ThrowsAsync<StatusException>(async () => await AdmitAsync());
        Assert.EndsWith("the object that the expression creates is too large", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Fail")]
    [InlineData("Ignore")]
    public async Task The_size_of_the_object_counts_for_each_mutation(string failurePolicy)
    {
        var nothing = Patch("[JSONPatch{op: 'test', path: '/spec/replicas', value: 9}]");
        Policy(string.Join(',', Enumerable.Repeat(nothing, 20)));
        await AdmitAsync(new string('x', 900_000));
        Policy(string.Join(',', Enumerable.Repeat(nothing, 30)), failurePolicy: failurePolicy);
        var error = await Assert.ThrowsAsync<StatusException>(async () => await AdmitAsync(new string('x', 900_000)));
        Assert.Contains("cost", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("[JSONPatch{op: 'add', path: '/metadata/finalizers', value: lists.range(10001).map(i, 'a')}]", "a list of 10001 items")]
    [InlineData("lists.range(10001).map(i, JSONPatch{op: 'remove', path: '/spec'})", "at most 10000 operations")]
    [InlineData("lists.range(20).map(i, JSONPatch{op: 'copy', from: '/spec', path: '/spec/' + string(i)})", "Unable to complete the copy")]
    [InlineData("[JSONPatch{op: 'add', path: '/spec/replicas', value: object.metadata.name}]", "cannot be handled as a Deployment")]
    public async Task A_user_cannot_have_a_mutation_ignored(string patch, string why)
    {
        Policy(Patch(patch), failurePolicy: "Ignore");
        var error = await Assert.ThrowsAsync<StatusException>(async () => await AdmitAsync(new string('x', 100_000)));
        Assert.Contains(why, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_converted_object_that_exceeds_the_share_of_its_user_does_not_skip_the_policy()
    {
        var write = Requests.Write(_objects, "configmaps", """{"metadata":{"name":"a"}}""");
        write.Context.CountMemory(_ => throw ApiErrors.TooManyRequests());
        var other = write.Resource with { StoredAs = new StoredForm("", obj => obj, obj => obj) };
        var spec = new MutatingAdmissionPolicySpec { FailurePolicy = "Ignore" };
        var policy = new BoundPolicy(
            "p", spec, new CompiledPolicy(spec, isStored: true), "b", new MutatingAdmissionPolicyBindingSpec(), other, null, [], null);

        Assert.Equal(429, (await Assert.ThrowsAsync<StatusException>(async () => await policy.ConvertAsync(write, default))).Code);
    }

    [Fact]
    public async Task The_object_is_not_converted_for_each_parameter()
    {
        var write = Requests.Write(_objects, "configmaps", """{"metadata":{"name":"a"}}""");
        var conversions = 0;
        var other = write.Resource with { StoredAs = new StoredForm("", stored => stored, Count) };
        var spec = new MutatingAdmissionPolicySpec();
        var policy = new BoundPolicy(
            "p", spec, new CompiledPolicy(spec, isStored: true), "b", new MutatingAdmissionPolicyBindingSpec(), other, null, [], null);
        var mutation = new PolicyMutation(write, policy, new PolicyAuthorizer(new Nobody(), write.User, default));

        for (var i = 0; i < 3; i++) await mutation.ApplyAsync([], default);

        Assert.Equal(1, conversions);

        JsonObject Count(JsonObject served)
        {
            conversions++;
            return served;
        }
    }

    [Fact]
    public async Task Parameters_after_a_refusal_are_not_evaluated()
    {
        for (var i = 0; i < 20; i++) _objects.With("", "configmaps", $$"""{"metadata":{"name":"p{{i}}","namespace":"default"} }""");
        Policy(Apply("Object{spec: Object.spec{replicas: object.missing}}"), """ "paramKind":{"apiVersion":"v1","kind":"ConfigMap"}, """);
        _objects.With(Group, "mutatingadmissionpolicybindings",
            """{"metadata":{"name":"b"},"spec":{"policyName":"p","paramRef":{"selector":{}}}}""");
        var write = Requests.Write(_objects, "deployments", $$"""{"metadata":{"name":"{{new string('a', 10_000)}}"} }""", "apps");
        var plugin = new MutatingPolicies(_objects, new Nobody(), Served);
        await Assert.ThrowsAsync<StatusException>(() => plugin.AdmitAsync(write, default).AsTask());
        Assert.InRange(write.Context.PolicyCost, 10_000, 20_000);
    }

    [Theory]
    [InlineData("[JSONPatch{op: 'add', path: '/spec', value: dyn(variables)}]", "cannot be part of an object")]
    [InlineData("[JSONPatch{op: 'add', path: '/spec', value: optional.of([variables])}]", "cannot be part of an object")]
    [InlineData("[JSONPatch{op: 'remove', path: '/spec'}] + dyn([variables])", "is not a JSONPatch")]
    public async Task The_map_of_variables_cannot_be_written(string expression, string why)
    {
        Policy(Patch(expression), """ "variables":[{"name":"a","expression":"authorizer.path('/').check('get').reason()"}], """);
        var error = await Assert.ThrowsAsync<StatusException>(async () => await AdmitAsync());
        Assert.Contains(why, error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(400, true)]
    [InlineData(500, false)]
    public void The_name_of_a_created_object_is_limited(int length, bool compiles) =>
        Assert.Equal(compiles, PatchTypes.Environment.Compile($"Object.{new string('a', length)}{{}}").IsSuccess);

    private static string Apply(string expression) =>
        $$$"""{"patchType":"ApplyConfiguration","applyConfiguration":{"expression":"{{{expression}}}"}}""";

    private static string Patch(string expression) => $$$"""{"patchType":"JSONPatch","jsonPatch":{"expression":"{{{expression}}}"}}""";

    private static string? Read(JsonNode document, string path) =>
        path.Split('.').Aggregate((JsonNode?)document, (node, name) => node?[name])?.ToString();

    private async Task ExpectAsync(string mutations, string path, string expected)
    {
        Policy(mutations);
        Assert.Equal(expected, Read(await AdmitAsync(), path), ignoreCase: true);
    }

    private void Policy(string mutations, string more = "", string failurePolicy = "Fail")
    {
        _objects.With(Group, "mutatingadmissionpolicies",
            $$$"""{"metadata":{"name":"p"},"spec":{{{{more}}}"failurePolicy":"{{{failurePolicy}}}","reinvocationPolicy":"Never","matchConstraints":{{{Rules}}},"mutations":[{{{mutations}}}]}}""");
        _objects.With(Group, "mutatingadmissionpolicybindings", """{"metadata":{"name":"b"},"spec":{"policyName":"p"}}""");
    }

    private async Task<JsonObject> AdmitAsync(string image = "b")
    {
        var write = Requests.Write(_objects, "deployments", """
            {"apiVersion":"apps/v1","kind":"Deployment","metadata":{"name":"web","namespace":"default","labels":{"app":"web"}},
             "spec":{"replicas":3,"selector":{"matchLabels":{"app":"web"}},"template":{"metadata":{"labels":{"app":"web"}},
             "spec":{"containers":[{"name":"a","image":"IMAGE"}]}}}}
            """.Replace("IMAGE", image, StringComparison.Ordinal), "apps");
        await new MutatingPolicies(_objects, new Nobody(), Served).AdmitAsync(write, default);
        return write.Object!.Document;
    }

    private sealed class Nobody : IAuthorizer
    {
        public ValueTask<AuthorizationDecision> AuthorizeAsync(AuthorizationAttributes attributes, CancellationToken cancellationToken) =>
            ValueTask.FromResult(AuthorizationDecision.NoOpinion());
    }
}
