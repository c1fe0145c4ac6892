using MiniKube.ControlPlane.ApiServer.Audit;
using MiniKube.ControlPlane.ApiServer.Requests.Protections;

namespace MiniKube.ApiServer.Tests.Admission;

public sealed partial class ValidatingPolicyTests
{
    [Fact]
    public async Task Only_the_first_refusal_is_built()
    {
        WithManyParameters($$""" "validations":[{"expression":"false","message":"{{new string('a', 100_000)}}"}] """);
        await Refusal(1);
        var before = GC.GetAllocatedBytesForCurrentThread();
        var refusal = Refusal(1);
        Assert.True(refusal.IsCompleted);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 10_000_000);
        Assert.NotNull(await refusal);
    }

    [Fact]
    public async Task Audit_annotations_share_a_limit_but_each_keeps_a_value()
    {
        WithManyParameters($$"""
            "auditAnnotations":[{"key":"a","valueExpression":"string(params.metadata.name) + '{{new string('a', 4000)}}'"},
                                {"key":"b","valueExpression":"string(params.metadata.name) + '{{new string('b', 4000)}}'"},
                                {"key":"c","valueExpression":"params.metadata.name == 'p99' ? '{{new string('c', 4000)}}' : ''"}]
            """);
        var write = Write(1);
        Assert.Null(await RefusalAsync(write));
        var annotations = write.Context.Audit!.Annotations;
        Assert.InRange(annotations.Values.Sum(v => v.Length), 100_000, 140_000);
        Assert.Equal((4000, "true"), (annotations["p/c"].Length, annotations[AuditedRequest.Truncated]));
    }

    [Fact]
    public async Task Many_cheap_evaluations_make_a_request_expensive()
    {
        WithManyParameters(""" "validations":[{"expression":"true"}] """);
        var write = Write(1);
        Assert.Null(await RefusalAsync(write));
        Assert.InRange(write.Context.PolicyCost, 240_000, 300_000);
    }

    [Fact]
    public async Task An_error_that_quotes_a_long_value_is_shortened()
    {
        _objects.With("", "configmaps", $$"""{"metadata":{"name":"a","namespace":"default"},"data":{"a":"{{new string('a', 9000)}}"} }""");
        WithManyParameters(""" "validations":[{"expression":"int(params.data.a) > 0"}] """);
        Assert.InRange((await Refusal(1))!.Message.Length, 2000, 2500);
    }

    private void WithManyParameters(string spec)
    {
        for (var i = 0; i < 200; i++) _objects.With("", "configmaps", $$"""{"metadata":{"name":"p{{i}}","namespace":"default"} }""");
        Policy(""" "paramKind":{"apiVersion":"v1","kind":"ConfigMap"}, """ + spec);
        Bind("""{"policyName":"p","paramRef":{"selector":{}},"validationActions":["Deny"]}""");
    }
}
