namespace MiniKube.Machinery.Formats;

/// <summary>Limits on the size of a document, whether it comes as JSON or as YAML.</summary>
public static class JsonLimits
{
    /// <summary>How deep objects and lists nest in an object, the object itself counted. Real definitions reach 58 levels. Readers and
    /// serializers of .NET stop at 64 unless they get the options of <c>ApiJson</c>.</summary>
    public const int ObjectDepth = 256;

    /// <summary>The objects, lists and scalars in a body. An empty one takes two bytes to send and hundreds to keep.</summary>
    public const int ObjectValues = 200_000;

    /// <summary>How deep our own readers follow what a server sends or a store holds: an object that is deeper than
    /// <see cref="ObjectDepth"/> came there in another way, and can still be seen and deleted.</summary>
    public const int ReaderDepth = 1000;

    /// <summary>The JSON that the anchors, aliases and merge keys of a YAML document may add to it.</summary>
    public const int YamlAliasBytes = 3 * 1024 * 1024;

    /// <summary>The unknown or repeated fields that are reported for one document.</summary>
    public const int Problems = 100;
}
