using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.ControlPlane.ApiServer.Objects;

/// <summary>How much of <see cref="ApiLimits.UserBodyBytes"/> an object takes while a write works on it. It is copied about four times.
/// Each value of each copy is an object on the heap, and all requests pause while the garbage collector visits them, so a user can work on
/// only one object with very many values at a time.</summary>
internal static class ObjectWeight
{
    private const int Copies = 4;
    private const int BytesPerValue = 48;

    public static long Of(long bytes, long values) =>
        Math.Max(Math.Min(Copies * bytes, ApiLimits.UserBodyBytes / 3), Math.Min(BytesPerValue * values, ApiLimits.UserBodyBytes * 2 / 3));

    public static long Of(JsonExtent extent) => Of(extent.Bytes, extent.Values);

    /// <summary>The size of a typical object with the same weight.</summary>
    public static int SizeOf(ReadOnlySpan<byte> json) => SizeOf(json.Length, ValuesIn(json));

    public static int SizeOf(long bytes, long values) => (int)(Of(bytes, values) / Copies);

    public static long Of(ReadOnlySpan<byte> json) => Of(json.Length, ValuesIn(json));

    /// <summary>Estimates the number of values without parsing the text.</summary>
    public static int ValuesIn(ReadOnlySpan<byte> json) => json.Count((byte)',') + json.Count((byte)'{') + json.Count((byte)'[');
}
