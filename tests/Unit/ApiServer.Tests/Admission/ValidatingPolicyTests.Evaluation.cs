using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Admission.Policies;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Protections;
using MiniKube.Machinery.Api.Cel;
using MiniKube.Machinery.Api.Cel.Libraries;

namespace MiniKube.ApiServer.Tests.Admission;

public sealed partial class ValidatingPolicyTests
{
    [Fact]
    public async Task A_cancelled_request_is_not_admitted_by_the_failure_policy()
    {
        Policy(""" "failurePolicy":"Ignore","validations":[{"expression":"false"}] """);
        Bind("""{"policyName":"p","validationActions":["Deny"]}""");
        var write = new AdmissionAttributes
        {
            Context = Requests.Context(_objects, "apps", "deployments", isCancelled: true),
            Operation = AdmissionOperation.Create,
            Object = Write(1).Object,
        };
        await Assert.ThrowsAsync<OperationCanceledException>(() => Plugin().ValidateAsync(write, default).AsTask());
    }

    [Theory]
    [InlineData(2, null)]
    [InlineData(30, 422)]
    public async Task An_evaluation_that_restarts_for_a_decision_is_charged_each_time(int checks, int? code)
    {
        var variables = Enumerable.Range(0, checks)
            .Select(i => $$"""{"name":"v{{i}}","expression":"authorizer.path('/{{i}}').check('delete').allowed()"}""");
        var all = string.Join(" && ", Enumerable.Range(0, checks).Select(i => $"variables.v{i}"));
        Policy($$"""
            "variables":[{{string.Join(',', variables)}}],"validations":[{"expression":"lists.range(150000).all(i, true) && {{all}}"}]
            """);
        Bind("""{"policyName":"p","validationActions":["Deny"]}""");
        Assert.Equal(code, await RefusalAsync(Write(1)));
    }

    [Theory]
    [InlineData("lists.range(150000).all(i, true) && PREVIOUS")]
    [InlineData("(PREVIOUS || true) && lists.range(150000).all(i, true)")]
    public async Task Nested_variables_stop_at_the_budget(string expression)
    {
        Chain(40, expression);
        var write = Write(1);
        Assert.Equal(422, await RefusalAsync(write));
        Assert.InRange(write.Context.PolicyCost, 0, CelLimits.CostOfObject + (2 * CelLimits.CostOfCall));
    }

    [Fact]
    public async Task An_expression_is_charged_once_however_many_variables_it_uses()
    {
        var variables = Enumerable.Range(0, 40).Select(i => $$"""{"name":"v{{i}}","expression":"true"}""");
        var all = string.Join(" && ", Enumerable.Range(0, 40).Select(i => $"variables.v{i}"));
        Policy($$"""
            "variables":[{{string.Join(',', variables)}}],"validations":[{"expression":"lists.range(150000).all(i, true) && {{all}}"}]
            """);
        Bind("""{"policyName":"p","validationActions":["Deny"]}""");
        Assert.Null(await RefusalAsync(Write(1)));
    }

    [Theory]
    [InlineData(4000, null)]
    [InlineData(5000, 422)]
    public async Task The_arguments_of_a_check_are_limited(int length, int? code)
    {
        Chain(1, $"authorizer.requestResource.name('{new string('a', length)}').check('delete').allowed()");
        Assert.Equal(code, await RefusalAsync(Write(1)));
    }

    [Theory]
    [InlineData("a", 100, null)]
    [InlineData("a", 101, 422)]
    [InlineData(@"\\p{Greek}", 0, 422)]
    [InlineData("(?:(?:a{1000}){0}){2}b", 0, 422)] // valid, and does not match
    [InlineData("(", 0, null)]
    public async Task A_pattern_that_only_this_server_refuses_is_not_ignored(string pattern, int groups, int? code)
    {
        Chain(1, $"[r'{new string('(', groups)}{pattern}{new string(')', groups)}'].all(p, 'a'.matches(p))");
        Assert.Equal(code, await RefusalAsync(Write(1)));
    }

    [Fact]
    public async Task Comparing_checks_counts_their_arguments()
    {
        Chain(1, $"[authorizer.path('{new string('a', 10_000)}')].all(c, lists.range(3000).all(i, c == c))");
        Assert.Equal(422, await RefusalAsync(Write(1)));
    }

    [Theory]
    [InlineData(50, null)]
    [InlineData(51, 422)]
    public async Task The_limit_for_a_chain_of_variables_is_not_ignored(int length, int? code)
    {
        Chain(length, "PREVIOUS");
        Assert.Equal(code, await RefusalAsync(Write(1)));
    }

    [Fact]
    public async Task A_service_account_in_a_check_has_only_the_groups_of_service_accounts()
    {
        var authorizer = new PolicyAuthorizer(new GroupReporter(), Requests.User("alice"), default);
        var access = new CelAccess { ServiceAccount = "system:serviceaccount:a:b" };
        await authorizer.DecideAsync(access);
        Assert.Equal("system:serviceaccounts system:serviceaccounts:a", authorizer.Decide(access).Reason);
    }

    /// <summary>Binds a policy that ignores errors, and in which each variable uses the previous one.</summary>
    private void Chain(int length, string expression)
    {
        var variables = Enumerable.Range(0, length).Select(i =>
            (Name: $"v{i}", Text: expression.Replace("PREVIOUS", i == 0 ? "true" : $"variables.v{i - 1}", StringComparison.Ordinal)));
        Policy($$"""
            "variables":[{{string.Join(',', variables.Select(v => $$"""{"name":"{{v.Name}}","expression":"{{v.Text}}"}"""))}}],
            "failurePolicy":"Ignore","validations":[{"expression":"variables.v{{length - 1}}"}]
            """);
        Bind("""{"policyName":"p","validationActions":["Deny"]}""");
    }

    private sealed class GroupReporter : IAuthorizer
    {
        public ValueTask<AuthorizationDecision> AuthorizeAsync(AuthorizationAttributes attributes, CancellationToken cancellationToken) =>
            new(new AuthorizationDecision(AuthorizationVerdict.Deny, string.Join(' ', attributes.User.Groups)));
    }

    [Theory]
    [InlineData("""{"expression":"false","message":" LONG"}""")]
    [InlineData("""{"expression":"false // LONG"}""")]
    [InlineData("""{"expression":"object.missing == 1 // LONG"}""")]
    public async Task The_texts_of_a_policy_are_not_copied_for_each_parameter(string validation)
    {
        for (var i = 0; i < 500; i++) _objects.With("", "configmaps", $$"""{"metadata":{"name":"p{{i}}","namespace":"default"} }""");
        Policy($$""" "paramKind":{"apiVersion":"v1","kind":"ConfigMap"},"validations":[{{validation}},{"expression":"1 > 2"}] """
            .Replace("LONG", new string('m', 90_000), StringComparison.Ordinal));
        Bind("""{"policyName":"p","paramRef":{"selector":{}},"validationActions":["Warn"]}""");
        var (write, before) = (Write(1), GC.GetAllocatedBytesForCurrentThread());
        var validated = Plugin().ValidateAsync(write, default).AsTask();
        Assert.True(validated.IsCompleted, "only this thread is measured");
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 50_000_000);
        await validated;
        Assert.Contains(write.Context.Warnings, w => w.EndsWith("failed expression: 1 > 2", StringComparison.Ordinal));
    }
}
