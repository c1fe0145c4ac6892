namespace Microsoft.CodeAnalysis;

/// <summary>Tells the compiler that other projects cannot name a type. The runtime ignores it.</summary>
[AttributeUsage(AttributeTargets.All)]
internal sealed class EmbeddedAttribute : Attribute;
