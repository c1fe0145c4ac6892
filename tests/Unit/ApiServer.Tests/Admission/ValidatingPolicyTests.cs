using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Admission.Policies;
using MiniKube.ControlPlane.ApiServer.Audit;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.Requests.Protections;
using MiniKube.ControlPlane.ApiServer.Resources;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.Machinery.Api.Cel;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Types.AdmissionRegistration;

namespace MiniKube.ApiServer.Tests.Admission;

public sealed partial class ValidatingPolicyTests
{
    private const string Group = "admissionregistration.k8s.io";

    private const string Rules =
        """{"matchPolicy":"Equivalent","namespaceSelector":{},"objectSelector":{},"resourceRules":[{"apiGroups":["apps"],"apiVersions":["v1"],"operations":["CREATE","UPDATE"],"resources":["deployments"],"scope":"*"}]}""";

    private static readonly ServedResources Served = new(null!, ResourceTable.All);

    private readonly InMemoryObjects _objects = new InMemoryObjects()
        .With("", "namespaces", """{"metadata":{"name":"default","labels":{"team":"a"}}}""")
        .With("", "configmaps", """{"metadata":{"name":"limits","namespace":"default"},"data":{"most":"5"}}""");

    [Theory]
    [InlineData("object.spec.replicas <= 5", 5, null)]
    [InlineData("object.spec.replicas <= 5", 6, "failed expression: object.spec.replicas <= 5")]
    [InlineData("object.spec.missing == 1", 6, "expression 'object.spec.missing == 1' resulted in error: no such key: missing")]
    [InlineData("variables.many == false", 6, "failed expression: variables.many == false")]
    [InlineData("namespaceObject.metadata.labels.team == 'b' || request.userInfo.username == 'bob'", 1,
        "failed expression: namespaceObject.metadata.labels.team == 'b' || request.userInfo.username == 'bob'")]
    [InlineData("authorizer.group('apps').resource('deployments').namespace(request.namespace).check('delete').allowed()", 1, null)]
    [InlineData("authorizer.requestResource.check('patch').allowed()", 1, "failed expression: authorizer.requestResource.check('patch').allowed()")]
    [InlineData("!has(request.subResource) && !has(request.userInfo.extra) && has(request.name)", 1, null)]
    public async Task A_rule_decides(string expression, int replicas, string? refusal)
    {
        Policy($$"""
            "variables":[{"name":"count","expression":"object.spec.replicas"},{"name":"many","expression":"variables.count > 5"}],
            "validations":[{"expression":"{{expression}}"}]
            """);
        Bind("""{"policyName":"p","validationActions":["Deny"]}""");
        var error = await Refusal(replicas);
        Assert.Equal(
            refusal is null
                ? null
                : $"deployments.apps \"web\" is forbidden: ValidatingAdmissionPolicy 'p' with binding 'b' denied request: {refusal}",
            error?.Message);
        if (refusal is not null) Assert.Equal((422, "Invalid"), (error!.Code, error.Reason));
    }

    [Fact]
    public async Task A_policy_sees_the_object_in_the_version_that_it_names()
    {
        _objects.With(Group, "validatingadmissionpolicies", """
            {"metadata":{"name":"p"},"spec":{"validations":[{"expression":"!has(object.spec.targetCPUUtilizationPercentage)"}],
             "matchConstraints":{"resourceRules":[{"apiGroups":["autoscaling"],"apiVersions":["v1"],"operations":["*"],"resources":["*"]}]}}}
            """);
        Bind("""{"policyName":"p","validationActions":["Deny"]}""");
        var write = Requests.Write(_objects, "horizontalpodautoscalers", """
            {"apiVersion":"autoscaling/v2","kind":"HorizontalPodAutoscaler","metadata":{"name":"web"},"spec":{"maxReplicas":2,
             "metrics":[{"type":"Resource","resource":{"name":"cpu","target":{"type":"Utilization","averageUtilization":50}}}]}}
            """, "autoscaling");
        Assert.Equal("v2", write.Resource.Version);
        var error = await Assert.ThrowsAsync<StatusException>(() => Plugin().ValidateAsync(write, default).AsTask());
        Assert.Contains("failed expression", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Parameters_messages_and_reasons()
    {
        Policy("""
            "paramKind":{"apiVersion":"v1","kind":"ConfigMap"},
            "validations":[{"expression":"object.spec.replicas <= int(params.data.most)","reason":"Forbidden","message":"too many",
                            "messageExpression":"'at most ' + params.data.most"}]
            """);
        Bind("""{"policyName":"p","paramRef":{"name":"limits","parameterNotFoundAction":"Deny"},"validationActions":["Deny"]}""");
        Assert.Null(await Refusal(5));
        var error = await Refusal(6);
        Assert.EndsWith("denied request: at most 5", error!.Message, StringComparison.Ordinal);
        Assert.Equal((403, "Forbidden"), (error.Code, error.Reason));

        _objects.Without("", "configmaps", "default", "limits");
        Assert.EndsWith("no params found for policy binding with `Deny` parameterNotFoundAction", (await Refusal(1))!.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{"policyName":"p","validationActions":["Deny"],"matchResources":{"namespaceSelector":{"matchLabels":{"team":"b"}}}}""")]
    [InlineData("""{"policyName":"p","validationActions":["Deny"],"matchResources":{"objectSelector":{"matchLabels":{"app":"other"}}}}""")]
    [InlineData("""{"policyName":"other","validationActions":["Deny"]}""")]
    public async Task Requests_that_the_binding_is_not_for(string binding)
    {
        Policy(""" "validations":[{"expression":"false"}] """);
        Bind(binding);
        Assert.Null(await Refusal(1));
    }

    [Fact]
    public async Task Large_parameters_count_towards_the_memory_of_the_user()
    {
        _objects.With("", "configmaps", $$"""{"metadata":{"name":"a","namespace":"default"},"data":{"a":"{{new string('a', 40000)}}"} }""");
        Policy(""" "failurePolicy":"Ignore","paramKind":{"apiVersion":"v1","kind":"ConfigMap"},"validations":[{"expression":"true"}] """);
        Bind("""{"policyName":"p","paramRef":{"name":"a"},"validationActions":["Deny"]}""");
        var write = Write(1);
        write.Context.CountMemory(_ => throw ApiErrors.TooManyRequests());
        Assert.Equal(429, await RefusalAsync(write));
    }

    [Fact]
    public async Task Selected_parameters_are_not_kept_parsed()
    {
        var found = await new PolicyParams(_objects, Served).FindAsync(
            new ParamKind { ApiVersion = "v1", Kind = "ConfigMap" }, new ParamRef { Selector = new() }, Write(1), false, default);
        Assert.NotSame(Assert.Single(found), Assert.Single(found));
    }

    [Fact]
    public async Task A_variable_that_uses_itself()
    {
        // As deep as an expression can be, so that the stack is known to suffice.
        var nested = string.Concat(Enumerable.Repeat("[", 200)) + "dyn(variables).a" + string.Concat(Enumerable.Repeat("]", 200));
        Policy($$"""
            "variables":[{"name":"a","expression":"{{nested}}"}],"validations":[{"expression":"variables.a == []"}]
            """);
        Bind("""{"policyName":"p","validationActions":["Deny"]}""");
        Assert.Contains("variables refer to each other too deeply", (await Refusal(1))!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Expressions_are_compiled_up_to_a_total_length()
    {
        var condition = new MatchCondition { Name = "x", Expression = "true" + new string(' ', CelLimits.PolicyLength / 4) };
        Assert.Equal([true, true, true, false],
            CompiledPolicy.Of([condition, condition, condition, condition], new(isStored: false)).All.Select(e => e.Error is null));
    }

    [Fact]
    public void A_stored_policy_is_not_subject_to_the_limits_for_all_expressions_together()
    {
        MatchCondition[] conditions = [.. Enumerable.Range(0, 300)
            .Select(i => new MatchCondition { Name = "x", Expression = $"''.matches('a{{500}}{i}'){new string(' ', 700)}" })];
        Assert.Contains(CompiledPolicy.Of(conditions, new(isStored: false)).All, e => e.Error?.Contains("invalid matches") == true);
        Assert.All(CompiledPolicy.Of(conditions, new(isStored: true)).All, e => Assert.Null(e.Error));
    }

    [Fact]
    public async Task Match_conditions_and_failure_policy()
    {
        Policy("""
            "matchConditions":[{"name":"web","expression":"object.metadata.name != 'web'"}],"validations":[{"expression":"false"}]
            """);
        Bind("""{"policyName":"p","validationActions":["Deny"]}""");
        Assert.Null(await Refusal(1));
        Policy(""" "failurePolicy":"Ignore","validations":[{"expression":"object.nothing == 1"}] """);
        Assert.Null(await Refusal(1));
    }

    [Fact]
    public async Task A_warning_lets_the_request_pass()
    {
        Policy(""" "validations":[{"expression":"false","message":"please do not"}] """);
        Bind("""{"policyName":"p","validationActions":["Warn","Audit"]}""");
        var write = Write(1);
        await Plugin().ValidateAsync(write, default);
        Assert.Equal(["Validation failed for ValidatingAdmissionPolicy 'p' with binding 'b': please do not"], write.Context.Warnings);
    }

    [Fact]
    public async Task Failures_and_annotations_are_audited()
    {
        Policy("""
            "validations":[{"expression":"true"},{"expression":"object.spec.replicas < 5","message":"too many"}],
            "auditAnnotations":[{"key":"count","valueExpression":"string(object.spec.replicas)"},{"key":"none","valueExpression":"null"}]
            """);
        Bind("""{"policyName":"p","validationActions":["Audit"]}""");
        var write = Write(6);
        await Plugin().ValidateAsync(write, default);
        Assert.Equal(
            [
                "p/count=6",
                """validation.policy.admission.k8s.io/validation_failure=[{"message":"too many","policy":"p","binding":"b","expressionIndex":1,"validationActions":["Audit"]}]""",
            ],
            write.Context.Audit!.Annotations.Select(a => $"{a.Key}={a.Value}"));
    }

    [Theory]
    [InlineData("mutatingwebhookconfigurations", 422)]
    [InlineData("validatingwebhookconfigurations", 422)]
    [InlineData("validatingadmissionpolicybindings", null)]
    public async Task Policies_apply_to_webhook_configurations_but_not_to_themselves(string resource, int? code)
    {
        _objects.With(Group, "validatingadmissionpolicies", """
            {"metadata":{"name":"p"},"spec":{"validations":[{"expression":"false"}],
             "matchConstraints":{"resourceRules":[{"apiGroups":["*"],"apiVersions":["*"],"operations":["*"],"resources":["*"]}]}}}
            """);
        Bind("""{"policyName":"p","validationActions":["Deny"]}""");
        var write = Requests.Write(_objects, resource, """{"metadata":{"name":"a"}}""", Group, ns: "");
        Assert.Equal(code, await RefusalAsync(write));
    }

    [Theory]
    [InlineData("object.data.k.replace('a', object.data.k) == ''", 422)]
    [InlineData("object.data.k.matches(object.data.k)", null)]
    [InlineData("lists.range(3000).all(i, format.dns1123Label().validate(object.data.k.substring(0, 100)).hasValue())", 422)]
    [InlineData("[1, 2, 3].all(i, authorizer.path('/').check('get').allowed() == false) && false", null)]
    public async Task Only_the_cost_limit_of_Kubernetes_can_be_ignored(string expression, int? code)
    {
        _objects.With(Group, "validatingadmissionpolicies", $$"""
            {"metadata":{"name":"p"},"spec":{"failurePolicy":"Ignore","validations":[{"expression":"{{expression}}"}],
             "matchConstraints":{"resourceRules":[{"apiGroups":["*"],"apiVersions":["*"],"operations":["*"],"resources":["*"]}]} } }
            """);
        Bind("""{"policyName":"p","validationActions":["Deny"]}""");
        var write = Requests.Write(_objects, "configmaps", $$"""{"data":{"k":"{{new string('a', 10_000)}}"} }""");
        Assert.Equal(code, await RefusalAsync(write));
    }

    [Theory]
    [InlineData("authorizer.path('/').check('delete').allowed()", "Fail", null)]
    [InlineData("authorizer.path('/').check('get').allowed() || params.metadata.name != 'p39'", "Ignore", 422)]
    [InlineData("!'TEXT'.contains('TEXT'.upperAscii()) && params.metadata.name != 'p39'", "Ignore", 422)]
    public async Task Earlier_parameters_do_not_switch_off_later_ones(string expression, string failurePolicy, int? code)
    {
        for (var i = 0; i < 40; i++) _objects.With("", "configmaps", $$"""{"metadata":{"name":"p{{i:00}}","namespace":"default"} }""");
        Policy($$"""
            "failurePolicy":"{{failurePolicy}}","paramKind":{"apiVersion":"v1","kind":"ConfigMap"},
            "validations":[{"expression":"{{expression.Replace("TEXT", new string('a', 9000), StringComparison.Ordinal)}}"}]
            """);
        Bind("""{"policyName":"p","paramRef":{"selector":{}},"validationActions":["Deny"]}""");
        Assert.Equal(code, await RefusalAsync(Write(1)));
    }

    [Fact]
    public async Task An_unknown_kind_of_parameters_is_an_error_even_without_a_reference()
    {
        Policy(""" "paramKind":{"apiVersion":"v1","kind":"Nothing"},"validations":[{"expression":"true"}] """);
        Bind("""{"policyName":"p","validationActions":["Deny"]}""");
        Assert.Equal(422, await RefusalAsync(Write(1)));
    }

    [Fact]
    public async Task The_cost_of_a_request_includes_all_bindings_and_their_parameters()
    {
        _objects.With("", "configmaps", $$"""{"metadata":{"name":"a","namespace":"default"},"data":{"a":"{{new string('a', 9000)}}"} }""");
        Policy(""" "paramKind":{"apiVersion":"v1","kind":"ConfigMap"},"validations":[{"expression":"!params.data.a.contains('b')"}] """);
        const string Binding = """{"policyName":"p","paramRef":{"name":"a"},"validationActions":["Deny"]}""";
        Bind(Binding);
        _objects.With(Group, "validatingadmissionpolicybindings", $$"""{"metadata":{"name":"c"},"spec":{{Binding}}}""");
        var write = Write(1);
        Assert.Null(await RefusalAsync(write));
        Assert.InRange(write.Context.PolicyCost, 2 * (9000 + 900), 40_000);
    }

    private async Task<int?> RefusalAsync(AdmissionAttributes write) =>
        await Record.ExceptionAsync(() => Plugin().ValidateAsync(write, default).AsTask()) is { } error
            ? Assert.IsType<StatusException>(error).Code
            : null;

    private void Policy(string spec) => _objects.With(Group, "validatingadmissionpolicies",
        $$$"""{"metadata":{"name":"p"},"spec":{"matchConstraints":{{{Rules}}},{{{spec}}}}}""");

    private void Bind(string spec) =>
        _objects.With(Group, "validatingadmissionpolicybindings", $$"""{"metadata":{"name":"b"},"spec":{{spec}}}""");

    private ValidatingPolicies Plugin() => new(_objects, new Deleter(), Served);

    private AdmissionAttributes Write(int replicas) => Requests.Write(_objects, "deployments",
        $$$"""{"apiVersion":"apps/v1","kind":"Deployment","metadata":{"name":"web"},"spec":{"replicas":{{{replicas}}}}}""", "apps");

    private async Task<StatusException?> Refusal(int replicas)
    {
        try
        {
            await Plugin().ValidateAsync(Write(replicas), default);
            return null;
        }
        catch (StatusException e)
        {
            return e;
        }
    }

    /// <summary>Everyone may delete, after a moment.</summary>
    private sealed class Deleter : IAuthorizer
    {
        public async ValueTask<AuthorizationDecision> AuthorizeAsync(AuthorizationAttributes attributes, CancellationToken cancellationToken)
        {
            await Task.Yield();
            return attributes.Verb == "delete" ? AuthorizationDecision.Allow() : AuthorizationDecision.NoOpinion();
        }
    }
}
