using MiniKube.Machinery.Api.Cel;

namespace MiniKube.Api.Tests.Cel;

/// <summary>What users are told about expressions with errors. People search for these words.</summary>
public sealed class CompilationTests
{
    private static readonly CelEnvironment Environment = CelEnvironment.Kubernetes.With(
        new CelVariable("self", CelType.Object("Example", name => name == "replicas" ? CelType.Int : null)));

    [Theory]
    [InlineData("x + 1", "ERROR: <input>:1:1: undeclared reference to 'x' (in container '')\n | x + 1\n | ^")]
    [InlineData("self.replica > 1", "ERROR: <input>:1:5: undefined field 'replica'\n | self.replica > 1\n | ....^")]
    [InlineData("1 +\n'a'", "ERROR: <input>:1:3: found no matching overload for '_+_' applied to '(int, string)'\n | 1 +\n | ..^")]
    [InlineData("self.replicas &&\n\ttrue", "ERROR: <input>:1:5: expected type 'bool' but found 'int'\n | self.replicas &&\n | ....^")]
    [InlineData("'é' + 1", "ERROR: <input>:1:5: found no matching overload for '_+_' applied to '(string, int)'\n | 'é' + 1\n | .．..^")]
    [InlineData("[1, 'a']", "ERROR: <input>:1:5: expected type 'int' but found 'string'\n | [1, 'a']\n | ....^")]
    [InlineData("self.foo()", "ERROR: <input>:1:9: undeclared reference to 'foo' (in container '')\n | self.foo()\n | ........^")]
    [InlineData("1 | 2", "ERROR: <input>:1:3: Syntax error: token recognition error at: '|'\n | 1 | 2\n | ..^\nERROR: <input>:1:5: Syntax error: extraneous input '2' expecting <EOF>\n | 1 | 2\n | ....^")]
    [InlineData("self.all(x.y, true)", "ERROR: <input>:1:11: argument is not an identifier\n | self.all(x.y, true)\n | ..........^")]
    [InlineData("duration('1x') > duration('1s')", "ERROR: <input>:1:10: invalid duration argument\n | duration('1x') > duration('1s')\n | .........^")]
    [InlineData("namespace == ''", "ERROR: <input>:1:1: reserved identifier: namespace\n | namespace == ''\n | ^")]
    public void Errors_show_the_place(string expression, string expected) =>
        Assert.Equal(expected, Environment.Compile(expression).Message);

    [Theory]
    [InlineData("(", ")")]
    [InlineData("1+", "1")]
    [InlineData("[", "]")]
    [InlineData("{1:", "}")]
    [InlineData("true?1:", "1")]
    [InlineData("x.f(", ")")]
    public void Deep_expressions_are_refused(string opening, string closing)
    {
        var text = string.Concat(Enumerable.Repeat(opening, 20_000)) + string.Concat(Enumerable.Repeat(closing, opening.Length == 2
            ? 1
            : 20_000));
        Assert.Contains("expression recursion limit exceeded: 250", Environment.Compile(text[..Math.Min(text.Length, 99_000)]).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Types_that_double_end_the_inference()
    {
        var text = "optional.of(1)" + string.Concat(Enumerable.Repeat(".optMap(x, {x: x})", 200));
        Assert.Equal(CelKind.Error, Environment.Compile(text).Program?.Evaluate([default]).Value.Kind ?? CelKind.Error);
    }

    [Fact]
    public void Long_chains_of_logic_are_not_deep()
    {
        var program = Environment.Compile(string.Join(" && ", Enumerable.Repeat("true", 5000))).Program;
        Assert.True(program?.Evaluate([default]).Value.IsTrue);
    }
}
