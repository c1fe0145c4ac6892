using System.Text.Json.Nodes;

namespace MiniKube.Cli.Mk.Drills.Load;

/// <summary>A Deployment of the example's web server. Its pods stay ready when the machine is busy, because a drill measures the
/// cluster.</summary>
public sealed record App(string Name)
{
    /// <summary>Selects all applications but that of the load.</summary>
    public const string OfSteps = "app,app!=web";

    /// <summary>The application behind the Service that the load uses.</summary>
    public static App Web { get; } = new("web") { Replicas = 3 };

    /// <summary>1 or 2: what the servers respond.</summary>
    public int Version { get; init; } = 1;

    public int Replicas { get; init; } = 1;

    /// <summary>For how many seconds a rollout waits after each pod.</summary>
    public int MinReadySeconds { get; init; }

    /// <summary>The node that the pods must run on; null for any.</summary>
    public string? Node { get; init; }

    /// <summary>A shell script that starts the server; null for the command of the image.</summary>
    public string? Script { get; init; }

    public string Selector => $"app={Name}";

    public string Image => $"mk-web:{Version}";

    public string Service => $"""
        apiVersion: v1
        kind: Service
        metadata:
          name: {Name}
          labels:
            app: {Name}
        spec:
          type: NodePort
          selector:
            app: {Name}
          ports:
          - port: 80
            targetPort: 8080
        """;

    public string Deployment => $"""
        apiVersion: apps/v1
        kind: Deployment
        metadata:
          name: {Name}
          labels:
            app: {Name}
        spec:
          replicas: {Replicas}
          minReadySeconds: {MinReadySeconds}
          strategy:
            rollingUpdate:
              maxSurge: 1
              maxUnavailable: 0
          selector:
            matchLabels:
              app: {Name}
          template:
            metadata:
              labels:
                app: {Name}
            spec:
              {(Node is null ? "" : $"nodeName: {Node}")}
              terminationGracePeriodSeconds: 1
              tolerations:
              - key: node.kubernetes.io/unreachable
                operator: Exists
                effect: NoExecute
                tolerationSeconds: 5
              topologySpreadConstraints:
              - maxSkew: 1
                topologyKey: kubernetes.io/hostname
                whenUnsatisfiable: ScheduleAnyway
                labelSelector:
                  matchLabels:
                    app: {Name}
              containers:
              - name: web
                image: {Image}
                imagePullPolicy: IfNotPresent
                {(Script is null ? "" : $"command: {new JsonArray("sh", "-c", Script).ToJsonString()}")}
                readinessProbe:
                  httpGet:
                    path: /
                    port: 8080
                  periodSeconds: 1
                  timeoutSeconds: 10
                  failureThreshold: 10
                resources:
                  requests:
                    cpu: 10m
                    memory: 16Mi
        """;
}
