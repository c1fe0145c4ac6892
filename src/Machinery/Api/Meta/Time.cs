using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace MiniKube.Machinery.Api.Meta;

/// <summary>A point in time, written in RFC 3339 with whole seconds, in UTC.</summary>
[Doc("A point in time with whole seconds, in RFC 3339 form, such as 2026-04-22T09:30:00Z.")]
[ApiType("io.k8s.apimachinery.pkg.apis.meta.v1.Time")]
[JsonConverter(typeof(TimeJsonConverter))]
public readonly record struct Time(DateTimeOffset Value) : IComparable<Time>
{
    public static implicit operator Time(DateTimeOffset value) => new(value);

    public static implicit operator DateTimeOffset(Time time) => time.Value;

    public int CompareTo(Time other) => Value.CompareTo(other.Value);

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Value.UtcDateTime:s}Z");
}

/// <summary>A point in time, written in RFC 3339 with microseconds, in UTC. Lease timestamps use it.</summary>
[Doc("A point in time with microseconds, in RFC 3339 form, such as 2026-04-22T09:30:00.123456Z.")]
[ApiType("io.k8s.apimachinery.pkg.apis.meta.v1.MicroTime")]
[JsonConverter(typeof(MicroTimeJsonConverter))]
public readonly record struct MicroTime(DateTimeOffset Value) : IComparable<MicroTime>
{
    public static implicit operator MicroTime(DateTimeOffset value) => new(value);

    public static implicit operator DateTimeOffset(MicroTime time) => time.Value;

    public int CompareTo(MicroTime other) => Value.CompareTo(other.Value);

    public override string ToString() => Value.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.ffffff'Z'", CultureInfo.InvariantCulture);
}

/// <summary>Public, because the generated serializers of other projects create it.</summary>
public sealed class TimeJsonConverter : JsonConverter<Time>
{
    public override Time Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        new(reader.GetDateTimeOffset());

    public override void Write(Utf8JsonWriter writer, Time value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value.ToString());
}

internal sealed class MicroTimeJsonConverter : JsonConverter<MicroTime>
{
    public override MicroTime Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        new(reader.GetDateTimeOffset());

    public override void Write(Utf8JsonWriter writer, MicroTime value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value.ToString());
}
