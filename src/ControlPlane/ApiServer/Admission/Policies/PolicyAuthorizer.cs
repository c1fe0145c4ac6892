using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.Machinery.Api.Cel.Evaluation;
using MiniKube.Machinery.Api.Cel.Libraries;

namespace MiniKube.ControlPlane.ApiServer.Admission.Policies;

/// <summary>Answers what expressions ask about permissions. Evaluation cannot wait, but a decision may have to: then the evaluation is
/// given up by <see cref="PendingDecisionException"/>, and starts again once the decision is there.</summary>
internal sealed class PolicyAuthorizer(IAuthorizer authorizer, UserInfo user, CancellationToken cancellationToken) : ICelAuthorizer
{
    private readonly Dictionary<CelAccess, CelDecision> _decisions = [];

    public CelDecision Decide(CelAccess access) =>
        _decisions.TryGetValue(access, out var known) ? known : throw new PendingDecisionException(access);

    public async ValueTask DecideAsync(CelAccess access)
    {
        var decision = await authorizer.AuthorizeAsync(
            new AuthorizationAttributes
            {
                User = access.ServiceAccount.Length == 0 ? user : ServiceAccount(access.ServiceAccount),
                Verb = access.Verb,
                IsResourceRequest = access.Path.Length == 0,
                Path = access.Path,
                Group = access.Group,
                Version = access.Path.Length == 0 ? "*" : "",
                Resource = access.Resource,
                Subresource = access.Subresource,
                Namespace = access.Namespace,
                Name = access.Name,
                FieldSelector = access.FieldSelector.Length == 0 ? null : access.FieldSelector,
                LabelSelector = access.LabelSelector.Length == 0 ? null : access.LabelSelector,
            },
            cancellationToken);
        _decisions[access] = new CelDecision(decision.IsAllowed, decision.Reason, decision.HasFailed ? decision.Reason : "");
    }

    /// <summary>As in Kubernetes, the account is not in <c>system:authenticated</c>.</summary>
    private static UserInfo ServiceAccount(string name) => new()
    {
        Name = name,
        Groups = ["system:serviceaccounts", $"system:serviceaccounts:{name.Split(':')[2]}"],
    };
}

/// <summary>An expression asks for a decision that is not there yet.</summary>
internal sealed class PendingDecisionException(CelAccess access) : CelRestartException
{
    public CelAccess Access => access;
}
