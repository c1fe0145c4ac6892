namespace MiniKube.Testing.Protocol;

/// <summary>The body of <c>POST /testing/nodes</c>.</summary>
internal sealed record NewNodeRequest(string Name, IReadOnlyDictionary<string, string>? Labels = null);

/// <summary>The body of <c>PUT /testing/nodes/NAME</c>.</summary>
/// <param name="Gpu">The index of the GPU that fails or recovers; null for the whole node.</param>
internal sealed record NodeStateRequest(bool Dead, int? Gpu = null);

/// <summary>A file of rules inside JSON, for the library, which sends nothing else.</summary>
internal sealed record PodRuleFile(string Text);
