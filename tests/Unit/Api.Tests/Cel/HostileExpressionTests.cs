using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Cel;
using MiniKube.Machinery.Api.Cel.Documents;
using MiniKube.Machinery.Api.Cel.Evaluation;
using MiniKube.Machinery.Api.Cel.Values;

namespace MiniKube.Api.Tests.Cel;

/// <summary>Expressions whose cost, as Kubernetes counts it, says little about the time that they take.</summary>
public sealed class HostileExpressionTests
{
    private static readonly CelEnvironment Environment = CelEnvironment.Kubernetes.With(new CelVariable("self", CelType.Dyn));

    [Theory]
    [InlineData("self == self")]
    [InlineData("self.flatten(1000000) == []")]
    [InlineData("'%s'.format([self]) == ''")]
    public void Deeply_nested_values_do_not_overflow_the_stack(string expression)
    {
        var nest = Compile($"{new string('[', 200)}self{new string(']', 200)}");
        CelValue value = 1L;
        for (var i = 0; i < 2000; i++) value = nest.Evaluate([value]).Value;
        Assert.Contains("cost limit exceeded", Compile(expression).Evaluate([value]).Value.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("self.numbers.all(n, self.text != 'x')")]
    [InlineData("self.numbers.all(n, has(self.text))")]
    [InlineData("self.numbers.all(n, self['text'].size() > 1)")]
    [InlineData("self.numbers.all(n, self.texts.all(t, true))")]
    [InlineData("self.numbers.all(n, self.map == self.map)")]
    [InlineData("self.numbers.all(n, !(n in self.texts))")]
    [InlineData("self.text.matches('[ab]*a[ab]{900}c')")]
    [InlineData("[self.text].all(t, self.numbers.all(n, {t: 1}.size() == 1))")]
    [InlineData("[optional.of(self.text)].all(t, self.numbers.all(n, t.hasValue()))")]
    [InlineData("[url('/' + self.text)].all(u, self.numbers.all(n, u.getPort() == ''))")]
    [InlineData("[semver('1.0.0-' + self.text)].all(v, self.numbers.all(n, v.compareTo(v) == 0))")]
    [InlineData("[[self.text]].all(l, self.numbers.all(n, l.sort().size() == 1))")]
    [InlineData("self.text.findAll('a(.*c)?') == []")]
    public void A_long_text_is_not_read_again_and_again(string expression)
    {
        var text = string.Concat(Enumerable.Repeat("ab", 500_000));
        var self = new JsonObject
        {
            ["text"] = text,
            ["texts"] = new JsonArray(text),
            ["map"] = new JsonObject { ["text"] = text },
            ["numbers"] = new JsonArray([.. Enumerable.Range(0, 10_000).Select(n => (JsonNode)n)]),
        };
        var outcome = Compile(expression).Evaluate([CelDocument.Of(JsonNode.Parse(self.ToJsonString()))]);
        Assert.Contains("cost limit exceeded", outcome.Value.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("[self.map(n, optional.of(n))].all(l, self.all(n, l.unwrapOpt().size() > 0))")]
    [InlineData("[url('/?' + self.map(n, 'a').join('&'))].all(u, lists.range(200).all(n, u.getQuery().size() == 1))")]
    [InlineData("[self.map(n, '')].all(l, self.all(n, l.join() == ''))")]
    [InlineData("self.all(n, self.join() == '')")]
    [InlineData("self.all(n, !sets.intersects(self, []))")]
    [InlineData("self.exists(n, {1: true}[self])")]
    [InlineData("self.all(n, {1: true}[self] || true)")]
    [InlineData("self.exists(n, timestamp(0).getHours('No/Such') == 0)")]
    [InlineData("self.all(n, '%.0f'.format([1.7e308]) != '')")]
    [InlineData("self.all(n, '%.1000e'.format([5e-324]) != '')")]
    [InlineData("self.all(n, '%s'.format([[1.7e308]]) != '')")]
    public void What_costs_little_and_does_much_is_counted(string expression)
    {
        var outcome = Compile(expression).Evaluate([CelValue.ListOf([.. Enumerable.Range(0, 3000).Select(n => (CelValue)n)])]);
        Assert.Contains("cost limit exceeded", outcome.Value.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("self.isSorted()")]
    [InlineData("!(2 in self)")]
    public void An_element_that_cannot_be_read_does_not_let_a_rule_pass(string expression) =>
        Assert.True(Compile(expression).Evaluate([CelValue.ListOf([3L, CelValue.Fail("invalid"), 1L])]).Value.IsError);

    [Fact]
    public void The_keys_of_maps_that_are_compared_are_counted()
    {
        var map = CelDocument.Of(new JsonObject { [new string('k', 4000)] = 1 });
        Assert.InRange(Compile("self == self").Evaluate([map]).Spent, 50, 100);
    }

    [Fact]
    public void The_cost_of_a_list_is_known_without_reading_its_texts()
    {
        long CostOf(string text) => Compile("[string(self)].isSorted()").Evaluate([text]).Cost;
        Assert.Equal(CostOf(new string('x', 200)), CostOf(string.Concat(Enumerable.Repeat("\U0001F600", 100))));
    }

    [Fact]
    public void A_text_of_a_stored_object_is_decoded_once()
    {
        var text = JsonNode.Parse($"\"{new string('x', 100)}\"");
        Assert.Same(CelDocument.Of(text).AsString, CelDocument.Of(text).AsString);
    }

    [Fact]
    public void Long_field_names_are_escaped_without_garbage()
    {
        var name = new string('k', 10_000);
        var before = GC.GetAllocatedBytesForCurrentThread();
        Assert.Equal(name, FieldNames.Unescape(FieldNames.Escape(name)!));
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 100_000);
    }

    [Fact]
    public void An_alternative_that_is_not_needed_cannot_fail() =>
        Assert.True(Compile("optional.of(true).or(self.missing).orValue(self.missing)").Evaluate([1L]).Value.IsTrue);

    [Fact]
    public void Deeply_nested_optionals_have_a_size_and_a_short_text()
    {
        CelValue value = "abc";
        for (var i = 0; i < 200_000; i++) value = CelOptional.Of(value);
        Assert.True(Compile("self != 1").Evaluate([value]).Value.IsTrue);
        Assert.InRange(Compile("{1: 1}[self]").Evaluate([value]).Value.Error!.Length, 4000, 4200);
    }

    [Fact]
    public void An_error_shows_the_ends_of_a_long_text() =>
        Assert.InRange(Compile("int(self)").Evaluate([new string('x', 100_000)]).Value.Error!.Length, 8000, 8300);

    [Fact]
    public void A_value_of_another_type_than_the_checker_expects_is_an_error() =>
        Assert.Equal("no such overload: trim", Compile("(['a'] + self)[1].trim()").Evaluate([CelValue.ListOf(CelValue.Null)]).Value.Error);

    [Fact]
    public void A_pattern_from_an_object_is_paid_for_before_it_is_prepared()
    {
        var pattern = string.Concat(Enumerable.Repeat("b{1000}", 15));
        var outcome = Compile("['1', '2', '3'].exists(n, 'a'.matches(self + n))").Evaluate([pattern]);
        Assert.Contains("cost limit exceeded", outcome.Value.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void A_deep_list_is_not_hashed_to_look_it_up()
    {
        var nest = Compile($"{new string('[', 200)}self{new string(']', 200)}");
        CelValue value = 1L;
        for (var i = 0; i < 2000; i++) value = nest.Evaluate([value]).Value;
        Assert.True(Compile("!(self in {1: 1})").Evaluate([value]).Value.IsTrue);
    }

    [Fact]
    public void What_takes_long_is_taken_from_the_budget_of_the_object()
    {
        var outcome = Compile("self.replace('', self) != ''").Evaluate([new string('x', 3000)]);
        Assert.True(outcome.Value.IsTrue);
        Assert.InRange(outcome.Cost, 1, 1000);
        Assert.InRange(outcome.Spent, 500_000, 1_000_000);
    }

    [Fact]
    public void A_deep_expression_checks_the_stack()
    {
        var program = Compile(string.Concat(Enumerable.Repeat("dyn(", 100)) + "true" + new string(')', 100));
        Assert.True(program.Evaluate([default]).Value.IsTrue);
        Assert.Equal(CelLimitException.Text, AtEndOfStack(() => program.Evaluate([default]).Value.Error));
    }

    [Fact]
    public void The_brackets_of_formatted_lists_are_counted()
    {
        var program = Compile($"'%s'.format([[]]{string.Concat(Enumerable.Repeat(".map(x, [x, x])", 40))})");
        var before = GC.GetAllocatedBytesForCurrentThread();
        Assert.Equal(CelLimitException.Text, program.Evaluate([default]).Value.Error);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 64_000_000);
    }

    [Fact]
    public void Parsing_a_duration_is_counted() =>
        Assert.InRange(Compile("duration(self)").Evaluate([string.Concat(Enumerable.Repeat("1s", 1000))]).Spent, 2000, 2100);

    [Theory]
    [InlineData("self.all(n, true)")]
    [InlineData("self == self || true")]
    public void An_evaluation_ends_when_it_is_cancelled(string expression)
    {
        using var source = new CancellationTokenSource();
        var (program, list) = (Compile(expression), new CancellingList(source));
        Assert.Throws<OperationCanceledException>(() => program.Evaluate([list], cancellationToken: source.Token));
        Assert.True(program.Evaluate([list]).Value.IsTrue);
    }

    [Theory]
    [InlineData("", "false ? false : ", "true")]
    [InlineData("dyn(true)", ".or(optional.none())", ".orValue(false)")]
    public void A_choice_is_counted(string start, string link, string end)
    {
        var one = Compile($"self.all(n, {start}{end})");
        var many = Compile($"self.all(n, {start}{string.Concat(Enumerable.Repeat(link, 200))}{end})");
        CelValue[] inputs = [CelValue.ListOf(new CelValue[100])];
        Assert.Equal(one.Evaluate(inputs).Cost, many.Evaluate(inputs).Cost);
        Assert.InRange(many.Evaluate(inputs).Spent, 1000, 2000);
    }

    [Theory]
    [InlineData("self + self")]
    [InlineData("self == self")]
    public void The_names_of_the_keys_of_a_list_are_counted(string expression)
    {
        var list = new MergingList(CelValue.ListOf([CelDocument.Of(new JsonObject())]).AsList, [new string('k', 4000)]);
        Assert.InRange(Compile(expression).Evaluate([list]).Spent, 500, 600);
    }

    [Theory]
    [InlineData("double('0.' + self)", 1000)]
    [InlineData("isSemver('1.1.1-a' + self)", 1000)]
    [InlineData("string(ip('::1:2'))", 64)]
    [InlineData("string(cidr('::1:2/128'))", 64)]
    public void A_slow_conversion_is_counted(string expression, long spent) =>
        Assert.InRange(Compile(expression).Evaluate([new string('1', 1000)]).Spent, spent, 2 * spent);

    /// <summary>The concatenation prevents a tail call.</summary>
    private static string AtEndOfStack(Func<string?> action) =>
        string.Concat(RuntimeHelpers.TryEnsureSufficientExecutionStack() ? AtEndOfStack(action) : action(), string.Empty);

    private static CelProgram Compile(string expression)
    {
        var compilation = Environment.Compile(expression);
        Assert.Equal("", compilation.Message);
        return compilation.Program!;
    }

    private sealed class CancellingList(CancellationTokenSource source) : CelList
    {
        public override int Count => 3;

        public override CelValue this[int index]
        {
            get
            {
                source.Cancel();
                return 1L;
            }
        }
    }
}
