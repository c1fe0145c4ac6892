namespace MiniKube.Machinery.Api.Cel.Libraries;

/// <summary>What Kubernetes offers to expressions. A new library is a line here.</summary>
internal static class KubernetesLibraries
{
    public static IEnumerable<CelOverload> Functions =>
    [
        .. Operators.All,
        .. Arithmetic.All,
        .. Conversions.All,
        .. StandardMethods.All,
        .. OptionalLibrary.All,
        .. StringLibrary.All,
        .. RegexLibrary.All,
        .. ListLibrary.All,
        .. UrlLibrary.All,
        .. NetworkLibrary.All,
        .. QuantityLibrary.All,
        .. SemverLibrary.All,
        .. FormatLibrary.All,
        .. AuthorizerLibrary.All,
    ];

    /// <summary>Types whose names can be used, to be compared with what <c>type()</c> returns.</summary>
    public static IEnumerable<CelType> Types =>
        new[]
        {
            "null_type", "bool", "int", "uint", "double", "string", "bytes", "list", "map", "type", "google.protobuf.Timestamp",
            "google.protobuf.Duration", CelType.OptionalName,
        }.Select(CelType.Opaque).Concat(
            [NetworkLibrary.Ip, NetworkLibrary.Cidr, UrlLibrary.Url, QuantityLibrary.Type, SemverLibrary.Type, FormatLibrary.Type]);
}
