using System.Text;
using System.Text.Json.Nodes;
using MiniKube.Fuzzing.Tests.Engine;
using MiniKube.Machinery.Api.Cel;
using MiniKube.Machinery.Api.Cel.Documents;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Api.Types.Apps;

namespace MiniKube.Fuzzing.Tests.Surfaces;

/// <summary>Expressions, which everyone who may write a CustomResourceDefinition or a policy can have evaluated by the API
/// server.</summary>
internal sealed class Expressions : ISurface
{
    /// <summary>Binds a type variable to a deep type around a new variable.</summary>
    private static readonly string Link = $".map(v, [].map(w, [v, {new string('[', 100)}w{new string(']', 100)}] == [] ? w : w)[0])";

    private static readonly SchemaNode Schema = SchemaRegistry.For<Deployment>();

    private static readonly CelEnvironment Environment = CelEnvironment.Kubernetes.With(
        new CelVariable("self", SchemaTypes.TypeOf(Schema, "Deployment")!), new CelVariable("object", CelType.Dyn));

    private static readonly JsonNode Document = JsonNode.Parse("""
        {"apiVersion":"apps/v1","kind":"Deployment","metadata":{"name":"web","labels":{"app":"web"},"creationTimestamp":"2026-01-01T00:00:00Z"},
         "spec":{"replicas":3,"selector":{"matchLabels":{"app":"web"}},
          "template":{"spec":{"containers":[{"name":"a","image":"nginx:1","ports":[{"containerPort":80}]},{"name":"b","image":"x"}]}}}}
        """)!;

    private static readonly CelValue[] Inputs = [CelDocument.Of(Document, Schema), CelDocument.Of(Document)];

    public IReadOnlyList<byte[]> Corpus { get; } = [.. new[]
    {
        "self.spec.replicas <= 5 && self.metadata.name.startsWith('w')",
        "self.spec.template.spec.containers.all(c, c.image.matches('^[a-z:0-9]+$') || c.name in ['a', 'b'])",
        "object.spec.template.spec.containers.map(c, c.name + '-' + string(size(c.image))).join(', ')",
        "self.metadata.?labels['app'].orValue('') == 'web' ? [1, 2, 3].filter(x, x % 2 == 1).size() : -1",
        "{'a': 1, 'b': 2}.transformMap(k, v, v > 1, v * 2) == {'b': 4}",
        "object.metadata.labels.exists(k, k == 'app') && has(object.spec.paused) || 'x'.replace('', 'yy').size() > 2",
        "'%s %d %.2f %x'.format(['a', 1, 2.5, b'z']) + 'a,b'.split(',')[1] + 'abc'.substring(1, 2)",
        "timestamp('2026-01-01T00:00:00Z') + duration('1h30m') > timestamp(0) && duration('5s').getSeconds() == 5",
        "quantity('1.5Gi').add(quantity('500Mi')).isGreaterThan(quantity('1')) && cidr('10.0.0.0/8').containsIP(ip('10.1.2.3'))",
        "url('https://a.b:80/c?d=e').getPort() == '80' && semver('1.2.3').major() == 1 && [3, 1, 2].sort() == [1, 2, 3]",
        "[[1], [2, [3]]].flatten() == [1, 2, [3]] && sets.contains([1, 2], [2]) && lists.range(5).sum() == 10",
        "optional.of(1).optMap(x, x + 1).value() + 0x1F - 2u == r'\\d' || b'\\x00' == b''",
        $"[].all(a, [a]{Repeat(Link, 5)}.size() == 0 && a.all(x, true))",
        $"[self]{Repeat(".map(x, {x: x})", 8)}.all(x, size(1, x, x))",
        $"[object]{Repeat(".map(x, [x, x])", 8)}.all(x, x == x && '%s'.format([x]) != '' && x.flatten(99) != [])",
    }.Select(Encoding.UTF8.GetBytes)];

    public IReadOnlyList<string> Words { get; } =
    [
        "self", "object", "[", "]", "{", "}", "(", ")", ".", ".?", "[?", "'", "\"\"\"", "\\u0041", "&&", "||", "!", "-", "? 1 : 2", "in", "==", "%",
        ".map(x, [x, x])", ".map(x, x + x)", ".replace('', 'aaaaaaaa')", ".all(x, true)", ".exists(x, x == x)", ".format([1])", ".matches('(a*)*$')",
        ".matches('(a{99}){99}')", ".sortBy(x, x)", ".flatten(9)", "lists.range(999999999)", "9223372036854775807", "1e308", "u", "//", "\n", "dyn(", "type(",
        new string('(', 300), new string('!', 300), Repeat("1+", 300), Repeat("[[", 150),
        Link, Repeat(Link, 100), Repeat(".map(x, {x: x})", 30), Repeat(".map(x, [x, x])", 30), Repeat(".map(x, optional.of([x]))", 100),
    ];

    public ValueTask<string> TakeAsync(byte[] input)
    {
        var compilation = Environment.Compile(Encoding.UTF8.GetString(input));
        if (compilation.Program is not { } program) return new(Refusal.Of(compilation.Issues[0].Message));
        var outcome = program.Evaluate(Inputs);
        return new(outcome.Value.Error is { } error
            ? Refusal.Of(error)
            : $"{program.ResultType.Kind} {outcome.Value.Kind} {outcome.Value.ToString().Length > 100}");
    }

    private static string Repeat(string text, int count) => string.Concat(Enumerable.Repeat(text, count));
}
