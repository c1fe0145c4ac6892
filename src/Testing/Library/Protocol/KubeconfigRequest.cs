namespace MiniKube.Testing.Protocol;

/// <summary>The body of <c>POST /testing/kubeconfigs</c>.</summary>
/// <param name="User">Any name, also that of a service account: <c>system:serviceaccount:NAMESPACE:NAME</c>.</param>
internal sealed record KubeconfigRequest(string User, IReadOnlyList<string>? Groups = null);

/// <summary>The response to <c>POST /testing/server-certificates</c>, in PEM.</summary>
internal sealed record ServerCertificate(string Certificate, string Key);
