using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Controllers;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.ServiceAccounts;

/// <summary>Creates the service account <c>default</c> in every namespace, for pods that do not name one.</summary>
public sealed class ServiceAccountController : KeyedController
{
    private const string Default = "default";
    private readonly ILister<Namespace> _namespaces;
    private readonly ILister<ServiceAccount> _accounts;

    public ServiceAccountController(ControllerContext context)
        : base(context, "serviceaccount-controller")
    {
        var namespaces = Watch<Namespace>();
        var accounts = Watch<ServiceAccount>();
        (_namespaces, _accounts) = (namespaces.Lister, accounts.Lister);
        EnqueueOnChange(namespaces);
        accounts.AddHandler(deleted: a => Queue.Add(a.Namespace));
    }

    protected override string NamespaceOf(string key) => key;

    protected override async Task ReconcileAsync(string key, CancellationToken cancellationToken)
    {
        if (_namespaces.Get(key) is not { IsBeingDeleted: false } ns || ns.Status?.Phase == "Terminating"
            || _accounts.Get(key, Default) is not null)
            return;
        try
        {
            await Client.Resource<ServiceAccount>().CreateAsync(
                new ServiceAccount
                {
                    ApiVersion = "v1",
                    Kind = "ServiceAccount",
                    Metadata = new ObjectMeta { Name = Default, Namespace = key },
                }, cancellationToken);
        }
        catch (StatusException e) when (e.IsAlreadyExists || e.IsNotFound || e.IsNamespaceTerminating)
        {
            // It exists already, or the namespace is being terminated.
        }
    }
}
