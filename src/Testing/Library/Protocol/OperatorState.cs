namespace MiniKube.Testing.Protocol;

/// <summary>The body of <c>PUT /testing/operator</c>, and its response.</summary>
/// <param name="IsDown">Whether the operator is stopped, or not yet ready.</param>
/// <param name="DeadWebhooks">The URLs of webhooks that have been called, and have never answered.</param>
internal sealed record OperatorState(string User, bool IsDown, IReadOnlyList<string> DeadWebhooks);

/// <param name="Resource">With its subresource, as in a role: <c>pods/exec</c>.</param>
internal sealed record Permission(string Verb, string Group, string Resource, string Namespace);

/// <summary>A request for a pod that only a real container could answer.</summary>
/// <param name="Pod">Its namespace and name.</param>
/// <param name="Command">Empty unless the subresource is <c>exec</c>.</param>
internal sealed record PodRefusal(string Subresource, string Pod, string Command);

/// <summary>The permissions that the operator has used, and its requests that the simulator has refused.</summary>
internal sealed record UsageReport(List<Permission> Permissions, List<PodRefusal> Refusals);
