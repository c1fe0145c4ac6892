using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Cel;
using MiniKube.Machinery.Api.Cel.Documents;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Benchmarks.Expressions;

/// <summary>The time that an expression takes once it is compiled, and what it allocates.</summary>
public static class ExpressionBenchmark
{
    private const int WarmUp = 100_000;
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(1);

    private static readonly string[] Expressions =
    [
        "self.minReplicas <= self.replicas",
        "self.minReplicas <= self.replicas && self.replicas <= self.maxReplicas",
        "self.ports.all(p, p.port > 0 && p.port < 65536)",
        "self.name.matches('^[a-z]+$') || self.name == ''",
        "self.ports.filter(p, p.name.startsWith('http')).size() == 2",
    ];

    public static int Run()
    {
        var schema = OpenApiSchemaReader.ReadKind(JsonElement.Parse("""
            {"type":"object","properties":{
              "minReplicas":{"type":"integer"},"replicas":{"type":"integer"},"maxReplicas":{"type":"integer"},"name":{"type":"string"},
              "ports":{"type":"array","items":{"type":"object","properties":{"name":{"type":"string"},"port":{"type":"integer"}}}}}}
            """), new ApiKindAttribute("example.com", "v1", "Example"), "com.example.v1.Example");
        var document = JsonNode.Parse("""
            {"minReplicas":1,"replicas":3,"maxReplicas":5,"name":"web",
             "ports":[{"name":"http","port":80},{"name":"https","port":443},{"name":"metrics","port":9090}]}
            """);
        var environment = CelEnvironment.Kubernetes.With(new CelVariable("self", SchemaTypes.TypeOf(schema, "Example")!));
        foreach (var expression in Expressions) Measure(environment.Compile(expression), [CelDocument.Of(document, schema)]);
        return 0;
    }

    private static void Measure(CelCompilation compilation, CelValue[] inputs)
    {
        var program = compilation.Program ?? throw new InvalidOperationException(compilation.Message);
        for (var i = 0; i < WarmUp; i++) program.Evaluate(inputs);
        var (count, allocated, start) = (0L, GC.GetAllocatedBytesForCurrentThread(), Stopwatch.GetTimestamp());
        for (; Stopwatch.GetElapsedTime(start) < Duration; count += 1000)
        {
            for (var i = 0; i < 1000; i++) program.Evaluate(inputs);
        }

        var nanoseconds = Stopwatch.GetElapsedTime(start).TotalNanoseconds / count;
        Console.WriteLine($"{nanoseconds,7:F0} ns {(GC.GetAllocatedBytesForCurrentThread() - allocated) / count,6} bytes  {program.Text}");
    }
}
