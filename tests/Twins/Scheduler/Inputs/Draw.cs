using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace MiniKube.Twins.Tests.Scheduler.Inputs;

/// <summary>The random choices of one seed. Even seeds draw only what ordinary manifests use, and odd seeds draw everything.</summary>
internal sealed class Draw(int seed)
{
    private static readonly JsonSerializerOptions WithoutNulls = new() { DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull };

    private readonly Random _random = new(seed);
    private int _count;

    public bool IsWild => seed % 2 == 1;

    public static JsonObject Json(object value) => JsonSerializer.SerializeToNode(value, WithoutNulls)!.AsObject();

    /// <param name="rest">The members other than the kind and the metadata.</param>
    public static JsonObject Object(string kind, string name, string? ns, object rest, object? metadata = null)
    {
        var made = Json(rest);
        made["kind"] = kind;
        made["metadata"] = Json(metadata ?? new { });
        made["metadata"]!["name"] = name;
        if (ns is not null) made["metadata"]!["namespace"] = ns;
        return made;
    }

    /// <summary>Leaves out entries without a value.</summary>
    public static Dictionary<string, string> Map(params (string Key, string? Value)[] entries) =>
        entries.Where(entry => entry.Value is not null).ToDictionary(entry => entry.Key, entry => entry.Value!);

    public bool Chance(double odds) => _random.NextDouble() < odds;

    public bool Chance(double plain, double wild) => Chance(IsWild ? wild : plain);

    public int Between(int least, int most) => _random.Next(least, most + 1);

    public T Of<T>(params IReadOnlyList<T> choices) => choices[_random.Next(choices.Count)];

    public T[] Sample<T>(int count, params IEnumerable<T> choices) => [.. choices.OrderBy(_ => _random.Next()).Take(count)];

    /// <summary>One item, or sometimes two.</summary>
    public object[] Some(Func<object> make) => Chance(0.33) ? [make(), make()] : [make()];

    public T? Maybe<T>(double plain, double wild, Func<T> make)
        where T : class => Chance(plain, wild) ? make() : null;

    public string Name(string prefix) => $"{prefix}-{++_count}";

    /// <summary>No two are equal, so that each preemption has one right answer.</summary>
    public string StartTime() => $"2026-01-01T{Between(0, 23):D2}:{++_count / 60 % 60:D2}:{_count % 60:D2}Z";
}
