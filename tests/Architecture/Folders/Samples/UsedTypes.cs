namespace MiniKube.Architecture.Tests.Folders.Samples;

internal enum AsEnumMember { None, Some }

internal interface IAsBase;

internal sealed record AsArgument;

internal sealed record InAttribute;

internal sealed record InClosure;

internal sealed record Inferred(int Size);

internal static class AsConstant
{
    public const int Size = 1;
}

internal static class Source
{
    public static Inferred Create() => new(Lower.Sample.Count());
}
