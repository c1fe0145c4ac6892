using MiniKube.Machinery.Api.Cel;

namespace MiniKube.Api.Tests.Cel;

/// <summary>What kube-apiserver answers where the specification of the language says something else, or nothing.</summary>
public sealed class KubernetesBehaviorTests
{
    private static readonly CelEnvironment Environment = CelEnvironment.Kubernetes.With(new CelVariable("oldObject", CelType.Dyn));

    [Theory]
    [InlineData("!has(oldObject.spec) && !has(dyn('text').a)")]
    [InlineData("oldObject.?spec.replicas.orValue(1) == 1")]
    [InlineData("!oldObject[?'spec'].hasValue()")]
    [InlineData("!{'a': oldObject}.?a.b.hasValue() && !{'a': oldObject}.?a['b'].hasValue()")]
    [InlineData("dyn(1).orValue(2) == 1")]
    [InlineData("duration('61.5s').getMilliseconds() == 61500")]
    [InlineData("!quantity('1e30').isInteger()")]
    [InlineData("!isCIDR('10.0.0.0/8 ')")]
    [InlineData(@"'\u017Fecret'.matches('(?i)secret') && '\u212A'.matches('(?i)[A-Z]')")]
    [InlineData("(lists.range(2000).map(i, 'a') + [lists.range(5000).map(i, 'long').join()]).join(' ').endsWith('long')")]
    [InlineData("{'a': 1, 'a': 2} == {'a': 2} && {'a': 1, ?'a': optional.none()} == {}")]
    public void True(string expression) => Assert.Equal("true", Evaluate(expression).ToString());

    [Theory]
    [InlineData("oldObject.spec", "no such overload")]
    [InlineData("double('NaN') > 5", "NaN values cannot be ordered")]
    [InlineData("quantity('1e30').asInteger()", "cannot convert value to integer")]
    [InlineData(@"int('1\x00')", "type conversion error")]
    [InlineData("[1, 2].transformMapEntry(i, v, {'a': v})", "insert failed")]
    public void Error(string expression, string error) => Assert.Contains(error, Evaluate(expression).Error, StringComparison.Ordinal);

    private static CelValue Evaluate(string expression) => Environment.Compile(expression).Program!.Evaluate([CelValue.Null]).Value;
}
